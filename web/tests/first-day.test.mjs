// Somebody without a model finds one, and keeps their answers on a free quota.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { newcomer, press, say, sitDown } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, visit } from './support.mjs';

const PHONE = { width: 390, height: 664 };
const FREE_MODEL = '~birds/wren 7B@4bit:free';

let browser;
before(async () => (browser = await openBrowser()));
after(() => browser?.close());

const sendJson = (response, status, body) => response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));

async function listen(t, stub) {
  await once(stub.listen(0, '127.0.0.1'), 'listening');
  t.after(() => stub.close().closeAllConnections());
  return stub.address().port;
}

async function start(t, worlds, env) {
  const server = await Server.start(worlds, ['--no-start'], { ...QUIET, ...env });
  t.after(() => server.end());
  return server;
}

/** Makes a certificate for the loopback address, and the authority that has signed it. */
function certificate(t) {
  const folder = mkdtempSync(join(tmpdir(), 'parlor-tls-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2';
  for (const options of [
    '-subj /CN=authority -keyout ca.key -out ca.pem',
    '-subj /CN=server -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=critical,CA:FALSE -CA ca.pem -CAkey ca.key -keyout own.key -out own.pem',
  ]) {
    execFileSync('openssl', `${request} ${options}`.split(' '), { cwd: folder, stdio: 'ignore' });
  }
  return { authority: join(folder, 'ca.pem'), key: readFileSync(join(folder, 'own.key')), cert: readFileSync(join(folder, 'own.pem')) };
}

test('a phone shows both ways at once, and the sheet notices Ollama and then its first model', async (t) => {
  /** Null until Ollama has been started. */
  let models = null;
  const ollama = createServer((request, response) => {
    if (models === null) return request.socket.destroy();
    if (request.url === '/api/tags') return sendJson(response, 200, { models });
    if (request.url === '/api/chat') return sendJson(response, 200, { message: { content: 'Hello.' }, done: true });
    return sendJson(response, 404, {});
  });
  const server = await start(t, ['friends', 'chatlings'], { PARLOR_LLM_LOCAL__OLLAMA: `http://127.0.0.1:${await listen(t, ollama)}` });
  const page = await visit(browser, `${server.url}/server`, { viewport: PHONE });
  const sheet = page.getByRole('dialog');

  await press(page, 'Connect a model');
  await sheet.getByText('Waiting for Ollama').waitFor();
  assert.match(await sheet.innerText(), /ollama pull \S+.*gemini-\S+/s);
  assert.doesNotMatch(await sheet.innerText(), /dialects|tokens|per day/);
  assert.deepEqual(await faultsOf(page, 'model-first-screen'), []);
  for (const control of [sheet.getByRole('link', { name: 'Install Ollama' }), sheet.getByRole('button', { name: 'Connect Gemini' }), sheet.getByText('Another provider')]) {
    const { y, height } = await control.boundingBox();
    assert.ok(y + height <= PHONE.height, `${control} ends at ${y + height}`);
  }

  let sent;
  await page.route('**/api/model', (route) => {
    sent = route.request().postDataJSON();
    return route.abort();
  }, { times: 1 });
  await sheet.getByLabel('Your key from Google').fill('a-key');
  await press(page, 'Connect Gemini');
  await sheet.getByRole('alert').waitFor();
  assert.deepEqual(sent, { provider: 'gemini', model: (await server.get('/api/model')).usualGeminiModel, key: 'a-key', preselect: true });

  models = [];
  await sheet.getByText('Ollama is running, but has no model').waitFor();
  models = [{ name: 'pebble:latest' }];
  await press(page, 'Connect Ollama');
  await sheet.getByRole('heading', { name: 'pebble:latest is connected' }).waitFor();
  await sheet.getByLabel('Calls per day').waitFor();
});

test('a free model checks no line unasked, and a spent quota says when it returns and offers to save calls', async (t) => {
  let isQuotaSpent = false;
  const tls = certificate(t);
  const router = createTlsServer(tls, (request, response) => {
    const priced = (id, price) => ({ id, pricing: { prompt: price, completion: price } });
    if (request.url === '/v1/models') return sendJson(response, 200, { data: [priced('heron', '0.000001'), priced(FREE_MODEL, '0'), priced('../other', '0')] });
    if (request.url !== '/v1/chat/completions') return sendJson(response, 404, {});
    if (isQuotaSpent) return sendJson(response, 429, { error: { code: 429, message: 'Rate limit exceeded: free-models-per-day.' } });
    const choices = [{ delta: { content: 'Hello.' }, finish_reason: 'stop' }];
    return response.writeHead(200, { 'content-type': 'text/event-stream' }).end(`data: ${JSON.stringify({ choices })}\n\ndata: [DONE]\n\n`);
  });
  const access = { provider: 'openai', address: `https://127.0.0.1:${await listen(t, router)}/v1`, key: 'on' };
  const server = await start(t, ['companions'], { SSL_CERT_FILE: tls.authority });
  const checksEveryLine = async () => (await server.get('/api/model/limits')).values.checkEveryLine;
  async function connect(model) {
    const body = JSON.stringify({ ...access, model, preselect: true });
    const answer = await fetch(`${server.url}/api/model`, { method: 'PUT', headers: { 'content-type': 'application/json' }, body });
    assert.equal(answer.status, 200, await answer.text());
    return checksEveryLine();
  }

  assert.deepEqual((await server.post('/api/model/list', access)).items, ['heron', FREE_MODEL]);
  assert.equal(await connect('heron'), true);
  await server.kill();
  await server.run();
  assert.equal(await connect(FREE_MODEL), null);
  assert.equal(await connect('heron'), true);

  const page = await newcomer(browser, server, { timezoneId: 'Asia/Kolkata' });
  await sitDown(page);
  isQuotaSpent = true;
  await say(page, 'Hello.');
  await page.getByText(/It returns (today|tomorrow) at 05:30/).waitFor();
  await page.getByRole('button', { name: 'Stop checking every line' }).waitFor();
  assert.deepEqual(await faultsOf(page, 'model-quota'), []);
  await press(page, 'Stop checking every line');
  await page.getByText('The model now checks only').waitFor();

  isQuotaSpent = false;
  await press(page, 'Change the model');
  await press(page, 'Choose another');
  await press(page, 'List models');
  await page.getByRole('combobox', { name: 'Model', exact: true }).selectOption(FREE_MODEL);
  await press(page, 'Connect');
  await page.getByRole('heading', { name: `${FREE_MODEL} is connected` }).waitFor();
  assert.equal(await connect('heron'), false, 'the operator’s own choice stays');
  assert.deepEqual(page.faults, []);
});
