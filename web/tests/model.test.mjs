// The operator connects a language model on the page.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { agree, answered, lines, newcomer, press, say, sitDown } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, until, visit } from './support.mjs';

const KEY = 'sk-right-juniper-0123456789';
const WRONG_KEY = 'sk-wrong-tamarisk-0123456789';
const WORKSPACE = 'wrkspc_01Alder';
const NO_WORKSPACE = { type: 'error', error: { type: 'invalid_request_error', message: 'anthropic-workspace-id is required when authenticating with an identity-linked API key.' } };
const SIZES = [
  { width: 1280, height: 800 },
  { width: 390, height: 844 },
];

/** The paths requested from the stub, which acts as Ollama and, under /v1, as a provider that requires a key. */
const asked = [];
let ending = 'stop';
let isKeyRevoked = false;
const provider = createServer(async (request, response) => {
  asked.push(request.url);
  const send = (status, body) => response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  const reply = async () => `Line ${asked.length} of ${(await json(request)).model}.`;
  if (request.url === '/api/tags') return send(200, { models: [{ name: 'nomic-embed-text' }, { name: 'pebble' }, { name: 'boulder' }] });
  if (request.url === '/api/ps') return send(200, { models: [{ name: 'nomic-embed-text:latest' }, { name: 'pebble:latest' }] });
  if (request.url === '/api/embed') return send(200, { embeddings: (await json(request)).input.map(() => [1, 0]) });
  if (request.url === '/api/chat') return send(200, { message: { content: await reply() }, done: true, done_reason: ending });
  if (!request.url.startsWith('/v1/')) return send(404, {});
  if (request.headers['x-api-key']) return request.headers['anthropic-workspace-id'] === WORKSPACE ? send(200, { data: [{ id: 'lark' }] }) : send(400, NO_WORKSPACE);
  const key = request.headers.authorization?.replace('Bearer ', '');
  if (key !== KEY || isKeyRevoked) return send(401, { error: { code: 'invalid_api_key', message: `Incorrect API key provided: ${key}.` } });
  if (request.url === '/v1/models') return send(200, { data: [{ id: 'wren' }, { id: 'heron', context_length: 200_000, supported_parameters: ['tools'], pricing: { prompt: '0.000001', completion: '0.000005' } }] });
  if (request.method !== 'POST') return send(404, {});
  const choices = [{ delta: { content: await reply() }, finish_reason: 'stop' }];
  response.writeHead(200, { 'content-type': 'text/event-stream' }).end(`data: ${JSON.stringify({ choices })}\n\ndata: [DONE]\n\n`);
});
const address = () => `http://127.0.0.1:${provider.address().port}`;

let browser;
before(async () => {
  await once(provider.listen(0, '127.0.0.1'), 'listening');
  browser = await openBrowser();
});
after(async () => {
  await browser?.close();
  provider.closeAllConnections();
  provider.close();
});

async function start(t, worlds, args = []) {
  const server = await Server.start(worlds, ['--no-start', ...args], { ...QUIET, PARLOR_LLM_LOCAL__OLLAMA: address() });
  t.after(() => server.end());
  return server;
}

const offer = (page) => page.getByRole('button', { name: 'Connect a model' });

async function checkSizes(page, name) {
  for (const size of SIZES) {
    await page.setViewportSize(size);
    assert.deepEqual(await faultsOf(page, `${name}-${size.width}`), []);
  }
}

test('a local model is connected in one click, and answers the next line of the talk', async (t) => {
  const server = await start(t, ['companions']);
  const page = await newcomer(browser, server);
  await sitDown(page);
  await say(page, 'Hello.');
  await answered(page, 1);
  await offer(page).waitFor();
  await checkSizes(page, 'model-offer-talk');
  assert.deepEqual(asked, [], 'nothing is looked for until the sheet is opened');
  const otherTab = await page.context().newPage();
  await otherTab.goto(page.url());
  const elsewhere = await visit(browser, `${server.url}/worlds/companions/about`);
  await Promise.all([otherTab, elsewhere].map((one) => offer(one).waitFor()));
  await offer(page).click();
  await page.getByRole('button', { name: 'Connect Ollama' }).waitFor();
  await checkSizes(page, 'model-sheet');
  await press(page, 'Connect Ollama');
  await page.getByRole('heading', { name: 'pebble is connected' }).waitFor();
  await page.getByRole('switch', { name: 'Recall by meaning', checked: true }).waitFor();
  await page.getByText(/including all earlier talks, to nomic-embed-text/).waitFor();
  assert.equal(await page.getByRole('switch', { name: 'Have the model check every line' }).isChecked(), false);
  await checkSizes(page, 'model-connected');
  await press(page, 'Done');
  await elsewhere.evaluate(() => dispatchEvent(new Event('focus')));
  await Promise.all([page, otherTab, elsewhere].map((one) => offer(one).waitFor({ state: 'detached' })));
  await say(page, 'And now?');
  await until('a line of the model', async () => /^Line \d+ of pebble/.test((await lines(page)).at(-1)[1]));

  ending = 'length';
  await say(page, 'Tell me everything.');
  const cut = page.getByRole('listitem').filter({ hasText: 'cut off at its length limit' });
  await cut.getByRole('button', { name: 'Continue' }).waitFor();
  await checkSizes(page, 'model-cut-off');
  await page.reload();
  ending = 'stop';
  await cut.getByRole('button', { name: 'Continue' }).click();
  await until('the rest', async () => /pebble.*pebble/s.test((await lines(page)).at(-1)[1]));
  await cut.waitFor({ state: 'detached' });
  await page.goto(`${server.url}/you`);
  await page.getByText(/Today you have used .* in [1-9] calls/).waitFor();
  await checkSizes(page, 'model-own-usage');
  assert.deepEqual(page.faults, []);
});

test('a wrong key is explained, and the right key lists, tests and connects a model that survives a restart', async (t) => {
  const server = await start(t, ['friends']);
  const page = await visit(browser, `${server.url}/ops`, { colorScheme: 'dark' });
  await offer(page).waitFor();
  await checkSizes(page, 'model-offer-ops');
  await offer(page).click();
  await page.getByText('Another provider or model').click();
  await page.getByLabel('Provider', { exact: true }).selectOption('Anthropic');
  await page.getByLabel('Address').fill(address());
  await page.getByLabel('API key').fill(KEY);
  await press(page, 'List models');
  await page.getByRole('alert').filter({ hasText: 'the key needs the ID of a workspace' }).waitFor();
  await checkSizes(page, 'model-workspace');
  await page.getByLabel('Workspace ID').fill(WORKSPACE);
  await press(page, 'List models');
  await page.getByRole('option', { name: 'lark' }).waitFor({ state: 'attached' });

  await page.getByLabel('Provider', { exact: true }).selectOption('Another server with OpenAI’s API');
  await page.getByLabel('Address').fill(`${address()}/v1`);
  await page.getByLabel('API key').fill(WRONG_KEY);
  await press(page, 'List models');
  const reason = await page.getByRole('dialog').getByRole('alert').textContent();
  assert.match(reason, /Incorrect API key provided: \*\*\*.*set a key that it accepts/);
  await checkSizes(page, 'model-refused');

  await page.getByLabel('API key').fill(KEY);
  await press(page, 'List models');
  await page.getByRole('combobox', { name: 'Model', exact: true }).selectOption('heron');
  await press(page, 'Test');
  await page.getByText(/It works.*of heron/).waitFor();
  await checkSizes(page, 'model-tested');
  assert.equal((await server.get('/api/worlds/friends')).model, null);
  await press(page, 'Connect');
  await page.getByRole('heading', { name: 'heron is connected' }).waitFor();
  await page.getByText(/at most 8,192.*That costs about \$0\.00/s).waitFor();

  await server.kill();
  await server.run();
  await page.reload();
  await press(page, 'Change the model');
  await page.getByRole('heading', { name: 'heron is connected' }).waitFor();
  await press(page, 'Disconnect');
  await page.getByRole('alertdialog').getByText('Its key is deleted').waitFor();
  assert.notEqual((await server.get('/api/worlds/friends')).model, null);
  await agree(page, 'Disconnect');
  await page.getByRole('heading', { name: /^On this computer/ }).waitFor();
  assert.equal((await server.get('/api/worlds/friends')).model, null);
  assert.deepEqual(page.faults, []);
});

test('the limits are saved in the dialog, and a rejected key leads back to it', async (t) => {
  const server = await start(t, ['companions']);
  const page = await newcomer(browser, server);
  await sitDown(page);
  const choice = { provider: 'openai', model: 'heron', address: `${address()}/v1`, key: KEY };
  const connected = await fetch(`${server.url}/api/model`, { method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify(choice) });
  assert.equal(connected.status, 200);

  isKeyRevoked = true;
  await say(page, 'Hello.');
  const trouble = page.getByRole('listitem').filter({ hasText: 'The key for the model is wrong' });
  await trouble.waitFor();
  isKeyRevoked = false;
  await checkSizes(page, 'model-bad-key');
  await trouble.getByRole('button', { name: 'Change the model' }).click();

  await page.getByText(/tokens \(\$[\d.]+ for 100 lines\)/).waitFor();
  await page.getByRole('switch', { name: 'Have the model check every line' }).check();
  await page.getByLabel('Context size').fill('4k');
  await press(page, 'Save the limits');
  await page.getByRole('alert').filter({ hasText: 'enter a whole number from 1,024' }).waitFor();
  await page.getByLabel('Context size').fill('4.000');
  await page.getByLabel('Calls per day').fill('50');
  await page.getByLabel('Calls per day').blur();
  await page.getByText('at most 4,000').waitFor();
  // Each saved limit replaces this element, so the test can't wait for it to stand still.
  await page.getByText('heron ignores the temperature').evaluate((note) => note.scrollIntoView());
  await checkSizes(page, 'model-limits');
  await page.getByLabel('Context size').fill('');
  await press(page, 'Save the limits');
  await page.getByText('at most 8,192').waitFor();
  const { values } = await server.get('/api/model/limits');
  assert.deepEqual([values.contextTokensMax, values.callsPerDayMax, values.checkEveryLine], [null, 50, true]);
  assert.deepEqual(page.faults, []);
});

test('a mistake in one limit loses no other and keeps the sheet open, and a second sheet changes only what was typed there', async (t) => {
  const server = await start(t, ['companions']);
  const choice = { provider: 'ollama', model: 'pebble', address: address() };
  await fetch(`${server.url}/api/model`, { method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify(choice) });
  const [page, other] = [await visit(browser, `${server.url}/ops`), await visit(browser, `${server.url}/ops`)];
  for (const one of [page, other]) {
    await press(one, 'Change the model');
    await one.getByLabel('Calls per day').waitFor();
  }

  await page.getByLabel('Context size').fill('8k');
  await page.getByLabel('Calls per day').fill('300');
  for (const close of [() => press(page, 'Done'), () => page.keyboard.press('Escape')]) {
    await page.getByLabel('Calls per day').focus();
    await close();
    await page.locator('[aria-invalid=true]:focus').waitFor();
  }
  await page.getByRole('alert').filter({ hasText: 'Context size, in tokens: enter a whole number' }).waitFor();

  await other.getByLabel('Answer length').fill('200');
  await other.keyboard.press('Escape');
  await other.getByRole('dialog').waitFor({ state: 'detached' });
  await page.getByLabel('Context size').fill('8000');
  await press(page, 'Done');
  await page.getByRole('dialog').waitFor({ state: 'detached' });

  const { values } = await server.get('/api/model/limits');
  assert.deepEqual([values.contextTokensMax, values.replyTokensMax, values.callsPerDayMax], [8_000, 200, 300]);
  assert.deepEqual([...page.faults, ...other.faults], []);
});

test('a typed key and its address are gone once the sheet has closed', async (t) => {
  const server = await start(t, ['friends']);
  const page = await visit(browser, `${server.url}/ops`);
  const fields = [page.getByLabel('Your key from Google'), page.getByLabel('Address'), page.getByLabel('API key')];
  await offer(page).click();
  await page.getByText('Another provider or model').click();
  await page.getByLabel('Provider', { exact: true }).selectOption('OpenAI');
  for (const field of fields) await field.fill(KEY);

  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await offer(page).click();
  await page.getByText('Another provider or model').click();

  for (const field of fields) assert.equal(await field.inputValue(), '');
});

test('a long chat is imported only after its summaries are priced, and can do without them', async (t) => {
  const server = await start(t, ['companions']);
  const page = await newcomer(browser, server);
  await sitDown(page);
  const choice = { provider: 'openai', model: 'heron', address: `${address()}/v1`, key: KEY };
  await fetch(`${server.url}/api/model`, { method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify(choice) });
  const rows = Array.from({ length: 400 }, (_, n) => ({ name: n % 2 ? 'Tony' : 'Ann', is_user: n % 2 === 0, mes: `Plan ${n}. It takes timber, rope and patience. `.repeat(3) }));
  const file = { name: 'barn.jsonl', mimeType: 'application/json', buffer: Buffer.from(rows.map((row) => JSON.stringify(row)).join('\n')) };
  const question = page.getByRole('group', { name: 'Should the model summarise barn.jsonl?' });

  await press(page, 'This talk: title, note and more');
  await page.getByLabel('Import a talk').setInputFiles(file);
  await press(page, 'Remember it everywhere');
  await question.getByText(/about \d+ calls and [\d,]+ tokens, and costs about \$0\.0/).waitFor();
  await checkSizes(page, 'import-question');
  await question.getByRole('button', { name: 'Cancel' }).click();
  await question.waitFor({ state: 'detached' });
  assert.equal(await page.getByText('Imported 400 lines').count(), 0);

  await page.getByLabel('Import a talk').setInputFiles(file);
  await press(page, 'Remember it everywhere');
  const importing = page.waitForRequest(/sessions\/import\?/);
  await press(page, 'Import without summaries');
  assert.match((await importing).url(), /summaries=false/);
  await page.getByText('Imported 400 lines').waitFor();
  assert.deepEqual(page.faults, []);
});

test('the operator is told that a flag takes precedence, and a visitor is offered nothing', async (t) => {
  const server = await start(t, ['friends'], ['--llm', 'none']);
  const page = await visit(browser, server.url);
  await offer(page).waitFor();
  await checkSizes(page, 'model-offer-stage');
  await page.getByRole('link', { name: 'About' }).click();
  await page.getByText('put together from a script').waitFor();
  await offer(page).click();
  await page.getByText('The model is chosen by the flag --llm').waitFor();
  assert.equal(await page.getByLabel('API key').count(), 0);

  const visitor = await visit(browser, server.url, { extraHTTPHeaders: { 'x-forwarded-for': '203.0.113.9' } });
  await visitor.getByText('Scripted lines').waitFor();
  assert.equal(await offer(visitor).count(), 0);
});

test('watched conversations stay scripted, and are labelled so, until the operator switches the model on', async (t) => {
  const server = await Server.start(['friends'], ['--no-start'], { PARLOR_LLM_LOCAL__OLLAMA: address() });
  t.after(() => server.end());
  const page = await visit(browser, server.url);
  await page.locator('.transcript .speech').first().waitFor();
  await offer(page).click();
  await press(page, 'Connect Ollama');
  await page.getByRole('dialog').getByText(/calls an hour/).waitFor();
  await checkSizes(page, 'model-own-life-sheet');
  await press(page, 'Done');
  await page.getByText('Scripted lines').waitFor();

  await page.getByRole('switch', { name: 'Use the model between characters' }).check();

  await page.getByText('From now on: ollama:pebble').waitFor();
  await page.getByText('Scripted', { exact: true }).first().waitFor();
  await checkSizes(page, 'model-own-life');
  assert.deepEqual(page.faults, []);
});
