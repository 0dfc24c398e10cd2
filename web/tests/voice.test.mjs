// Reading aloud and dictation, with stand-ins for the browser's speech.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, before, test } from 'node:test';
import { answered, box, fromMenu, goTo, newcomer, press, say, setTable, sitDown } from './guest.mjs';
import { faultsOf, lines, live, openBrowser, QUIET, Server, until, visit } from './support.mjs';

const PHONE = { reducedMotion: 'reduce', viewport: { width: 390, height: 844 } };

/** Streams the answer `Answer N.` between stage directions, a few letters at a time. */
let answer = 0;
const provider = createServer((request, response) => {
  request.resume();
  if (request.method !== 'POST') return response.writeHead(404).end();
  const pieces = `*looks up* **Answer** ${answer}. *smiles at you*`.match(/.{1,5}/g);
  const choices = [...pieces.map((content) => ({ delta: { content } })), { delta: {}, finish_reason: 'stop' }];
  const events = choices.map((choice) => `data: ${JSON.stringify({ choices: [choice] })}\n\n`);
  return response.writeHead(200, { 'content-type': 'text/event-stream' }).end(`${events.join('')}data: [DONE]\n\n`);
});

let server;
let browser;
before(async () => {
  await once(provider.listen(0, '127.0.0.1'), 'listening');
  const model = `openai:wren@http://127.0.0.1:${provider.address().port}/v1`;
  [server, browser] = await Promise.all([Server.start(['friends', 'companions'], ['--no-start', '--pace', '20ms', '--llm', model], QUIET), openBrowser()]);
});
after(async () => {
  await browser?.close();
  await server?.end();
  provider.closeAllConnections();
  provider.close();
});

/** Runs in the page. An utterance ends at once, unless `speech.isSlow` is set. */
function standIns(isLocal) {
  const speech = { said: [], cancels: 0, isSlow: false, utterance: null, recognition: null };
  const voices = ['Ann', 'Ben', 'Cy'].map((name) => ({ name, voiceURI: name, lang: 'en-US', localService: isLocal }));
  const synthesis = Object.assign(new EventTarget(), {
    getVoices: () => voices,
    speak(utterance) {
      speech.said.push({ text: utterance.text, voice: `${utterance.voice.name} ${utterance.pitch}` });
      speech.utterance = utterance;
      if (!speech.isSlow) queueMicrotask(() => utterance.onend());
    },
    cancel() {
      speech.cancels += 1;
    },
  });
  class Utterance {
    constructor(text) {
      this.text = text;
    }
  }
  class Recognition {
    static available = async () => (isLocal ? 'available' : 'unavailable');
    start() {
      speech.recognition = this;
    }
    stop() {
      this.onend();
    }
    abort() {
      speech.recognition = null;
    }
  }
  const all = { speech, speechSynthesis: synthesis, SpeechSynthesisUtterance: Utterance, SpeechRecognition: Recognition };
  for (const [name, value] of Object.entries(all)) Object.defineProperty(globalThis, name, { value });
  globalThis.chrome ??= {};
}

async function withStandIns(page, isLocal = true) {
  await page.addInitScript(standIns, isLocal);
  await page.reload();
  return page;
}

const said = (page) => page.evaluate(() => speech.said);
const hasSaid = (page, count) => until(`${count} utterances`, async () => (await said(page)).length >= count);
const slowDown = (page) => page.evaluate(() => Object.assign(speech, { isSlow: true }) && null);
const isCancelled = (page, count) => until('silence', () => page.evaluate((wanted) => speech.cancels === wanted, count));

/** In a talk, the button is in the talk's menu. */
const openVoice = async (page) => ((await box(page).count()) > 0 ? fromMenu(page, 'Voice') : press(page, 'Voice'));

async function turn(page, name, notice) {
  await openVoice(page);
  await page.getByRole('dialog').getByText(notice).waitFor();
  await page.getByRole('switch', { name }).click();
  assert.deepEqual(await faultsOf(page, 'voice-sheet'), []);
  await press(page, 'Close');
}
const turnReading = (page) => turn(page, 'Read lines aloud', 'The voices are on this device');

async function ask(page, number) {
  answer = number;
  await say(page, `Question ${number}?`);
  await page.locator('li.line.said[id]').getByText(`Answer ${number}.`).waitFor();
}

test('in a chat, new answers are read once that is chosen: each once, without directions, in one voice, until it is stopped', async () => {
  const page = await withStandIns(await newcomer(browser, server, PHONE));
  await sitDown(page);
  await ask(page, 1);
  assert.deepEqual(await said(page), []);
  assert.equal(await page.getByRole('button', { name: 'Dictate' }).count(), 0);

  await turnReading(page);
  await ask(page, 2);
  answer = 3;
  await press(page, 'Another answer');
  await hasSaid(page, 2);
  const [{ voice }] = await said(page);
  assert.deepEqual(await said(page), [2, 3].map((number) => ({ text: `Answer ${number}.`, voice })));

  await page.reload();
  await answered(page, 2);
  await slowDown(page);
  await ask(page, 4);
  assert.deepEqual(await said(page), [{ text: 'Answer 4.', voice }]);
  await turnReading(page);
  await isCancelled(page, 1);

  await turnReading(page);
  const other = voice.startsWith('Ann') ? 'Ben' : 'Ann';
  await openVoice(page);
  await page.getByLabel('Voice of Tony Stark').selectOption(other);
  await press(page, 'Close');
  await ask(page, 5);
  assert.equal((await said(page)).at(-1).voice.split(' ')[0], other);
  await goTo(page, 'You');
  await isCancelled(page, 2);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('at a table, each character has a voice of their own', async () => {
  const page = await withStandIns(await newcomer(browser, server, PHONE));
  await turnReading(page);
  await setTable(page, 'Tony Stark', 'Ines Okafor');
  await say(page, 'Everybody: how are you?');
  await until('two voices', async () => new Set((await said(page)).map(({ voice }) => voice)).size === 2);
  assert.deepEqual((await said(page)).filter(({ text }) => text.includes('how are you')), []);
  await page.context().close();
});

test('the conversation that one listens to waits for its voices, and earlier lines are not read', async () => {
  const page = await withStandIns(await visit(browser, `${server.url}/worlds/friends`, PHONE));
  await live(page);
  await turnReading(page);
  await slowDown(page);
  const { conversationId: id } = await server.start();
  await hasSaid(page, 1);
  await page.locator('.transcript .skip:not(.idle)').waitFor();
  assert.equal(await lines(page).count(), 1);
  await page.evaluate(() => Object.assign(speech, { isSlow: false }).utterance.onend());
  await until('another voice', async () => new Set((await said(page)).map(({ voice }) => voice)).size > 1);

  await until('the end of the conversation', async () => (await server.get(`/api/conversations/${id}`)).status !== 'ACTIVE');
  await page.goto(`${server.url}/conversations/${id}`);
  await page.locator('li.line').first().waitFor();
  assert.deepEqual(await said(page), []);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('the choices open with the browser’s own speech too', async () => {
  const page = await visit(browser, server.url, PHONE);
  await openVoice(page);
  await page.getByText('sends what you say to its maker').waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('dictation adds to the draft, and the page says whether speech goes to the browser’s maker', async () => {
  for (const isLocal of [true, false]) {
    const page = await withStandIns(await newcomer(browser, server, PHONE), isLocal);
    await sitDown(page);
    await openVoice(page);
    await page.getByText(isLocal ? 'the lines are sent nowhere' : 'sends each line to its maker').waitFor();
    await press(page, 'Close');
    await turn(page, 'Take dictation', isLocal ? 'the sound is sent nowhere' : 'sends what you say to its maker');

    await box(page).fill('Well,');
    await press(page, 'Dictate');
    await page.getByText(isLocal ? /^Listening …$/ : 'sends the sound to its maker').waitFor();
    assert.equal(await page.evaluate(() => speech.recognition.processLocally === true), isLocal);
    await page.evaluate(() => speech.recognition.onresult({ resultIndex: 0, results: [Object.assign([{ transcript: 'good evening' }], { isFinal: true })] }));
    assert.equal(await box(page).inputValue(), 'Well, good evening');
    assert.deepEqual(await faultsOf(page, 'dictation'), []);

    await page.evaluate(() => [speech.recognition.onerror({ error: 'not-allowed' }), speech.recognition.onend()]);
    await page.getByText('Allow it in the settings of this site.').waitFor();
    await press(page, 'Dictate');
    await goTo(page, 'You');
    await until('the microphone to be released', () => page.evaluate(() => speech.recognition === null));
    assert.deepEqual(page.faults, []);
    await page.context().close();
  }
});

test('reading aloud switches itself off if the device loses the voices for which it was chosen', async () => {
  const page = await newcomer(browser, server, PHONE);
  await page.evaluate(() => localStorage.setItem('parlor.readsAloud', 'true'));
  await withStandIns(page, false);
  await sitDown(page);
  await ask(page, 1);

  await until('the switch is off', () => page.evaluate(() => localStorage.getItem('parlor.readsAloud') === 'false'));
  assert.deepEqual(await said(page), []);
  await page.context().close();
});
