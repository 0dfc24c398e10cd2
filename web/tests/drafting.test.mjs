// An operator has a model draft a world on the page.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { agree, press } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, visit } from './support.mjs';

const SIZES = [
  { width: 390, height: 844 },
  { width: 1280, height: 800 },
];

let count = 0;
/** The stand-in never answers a request for this field. */
let stalledField = null;

/** Fills every field with words of its own, but leaves out what a character likes. */
function wordsFor(key, prompt) {
  count += 1;
  const word = [...count.toString(26)].map((digit) => String.fromCharCode(97 + parseInt(digit, 26))).join('');
  const ask = prompt.split(`- ${key}: `)[1].split('\n')[0];
  if (key === 'like') return '';
  if (key === 'language') return prompt.includes('Bäcker') ? 'German' : 'English';
  if (key === 'premise') return prompt.split('"')[1];
  if (key === 'portrait' || key === 'quirk') return `Zo${word}x is ${ask}`;
  if (key === 'crime') return 'theft';
  if (key === 'title') return `Lamp ${word}`;
  if (key.startsWith('question')) return `Is it ${word}?`;
  return /^(grudge|how)/.test(key) ? `It was ${word}, ${ask.split(': ').at(-1)}` : `Zo${word}x Yo${word}x`;
}

const provider = createServer(async (request, response) => {
  if (request.method !== 'POST' || !request.url.endsWith('/chat/completions')) return response.writeHead(404).end('{}');
  const { messages, response_format: format } = await json(request);
  const keys = Object.keys(format.json_schema.schema.properties);
  if (keys.includes(stalledField)) return undefined;

  const content = JSON.stringify(Object.fromEntries(keys.map((key) => [key, wordsFor(key, messages.at(-1).content)])));
  const choices = [{ delta: { content }, finish_reason: 'stop' }];
  return response.writeHead(200, { 'content-type': 'text/event-stream' }).end(`data: ${JSON.stringify({ choices })}\n\ndata: [DONE]\n\n`);
});

let browser;
let server;
before(async () => {
  await once(provider.listen(0, '127.0.0.1'), 'listening');
  const model = `--llm=openai:stand-in@http://127.0.0.1:${provider.address().port}/v1`;
  [browser, server] = await Promise.all([openBrowser(), Server.start(['friends'], ['--no-start', model], QUIET)]);
});
after(async () => {
  await browser?.close();
  await server?.end();
  provider.closeAllConnections();
  provider.close();
});

const follow = (page, name) => page.getByRole('main').getByRole('link', { name }).click();

async function openForm(t) {
  const page = await visit(browser, `${server.url}/server/new-world`, { reducedMotion: 'reduce' });
  t.after(() => page.context().close());
  await page.getByLabel('A sentence or a story').check();
  return page;
}

async function checkSizes(page, name) {
  for (const size of SIZES) {
    await page.setViewportSize(size);
    assert.deepEqual(await faultsOf(page, `${name}-${size.width}`), []);
  }
}

test('a mystery is drafted with its cost in view, is stopped and continued, and opens in the editor', async (t) => {
  const page = await openForm(t);
  await page.getByLabel('What is it about?').fill('three lighthouse keepers, one of whom is lying');
  await page.getByLabel('Make it a mystery').check();
  await page.reload();
  await page.getByText(/A mystery with 3 characters, in English\. Expect about 16 calls/).waitFor();
  await checkSizes(page, 'draft-wish');

  stalledField = 'room1';
  await press(page, 'Draft the world');
  await page.getByText('7 of 16 parts are done.').waitFor();
  await checkSizes(page, 'draft-running');
  await press(page, 'Stop');
  await page.getByText('it was interrupted.').waitFor();
  stalledField = null;
  await page.goto(`${server.url}/server/new-world`);
  await follow(page, /^The draft of Lamp/);
  await press(page, 'Continue');

  await page.getByText(/Drafted with (19|20) calls .* plain fallbacks in 3 parts/).waitFor();
  await press(page, 'The mystery can be solved: see how');
  await page.getByRole('list', { name: 'Moves' }).getByText(/^Accuse Zo/).waitFor();
  await checkSizes(page, 'draft-solution');
  await page.keyboard.press('Escape');

  await follow(page, 'Redo or lock its parts');
  await press(page, 'Lock the motives');
  await page.getByRole('button', { name: 'Unlock the motives' }).waitFor();
  assert.ok(await page.getByRole('button', { name: 'Redo the names and jobs' }).isDisabled());
  const clues = page.getByRole('listitem').filter({ hasText: 'The clues about alibis' }).getByRole('definition').first();
  const old = await clues.innerText();
  await press(page, 'Redo the clues about alibis');
  await agree(page, 'Redo');
  await clues.filter({ hasNotText: old }).waitFor();
  await page.getByText('It is done, and the mystery is proved').waitFor();
  assert.ok((await server.get('/api/world-files/three-lighthouse-keepers')).text.includes(await clues.innerText()));
  assert.deepEqual(page.faults, []);
});

test('a mystery from a story file keeps its solution hidden until the operator asks for it', async (t) => {
  const page = await openForm(t);
  await page.getByLabel('Choose a story').setInputFiles({ name: 'story.txt', mimeType: 'text/plain', buffer: Buffer.from('\ufeffDrei Bäcker und ein Geheimnis', 'utf16le') });
  await page.getByLabel('Make it a mystery').check();
  await page.getByLabel('Hide the solution').check();
  await page.getByText('A mystery with 3 characters, in German.').waitFor();
  await press(page, 'Draft the world');

  await page.getByRole('link', { name: 'Play it' }).waitFor();
  assert.equal(await page.getByText('Hidden, so that you can play.').count(), 10);
  await follow(page, 'Play it');
  await page.getByText(/Es gibt 3 Verdächtige/).waitFor();

  await page.goto(`${server.url}/server/worlds/drei-backer-und-ein`);
  await page.getByRole('heading', { name: 'The editor shows the solution' }).waitFor();
  assert.doesNotMatch(await page.content(), /culprit =/);
  await press(page, 'Show it to me');
  await press(page, 'Show the file');
  assert.match(await page.getByLabel('The file’s text', { exact: true }).inputValue(), /culprit =/);
  assert.deepEqual(page.faults, []);
});
