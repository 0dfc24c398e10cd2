// How an answer is rendered. The test writes the answers' frames itself, so that it decides where a piece ends.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, before, test } from 'node:test';
import { inTalk, newcomer, press, say, sitDown } from './guest.mjs';
import { faultsOf, openBrowser, SCHEMES, Server, until, visit } from './support.mjs';

/** The requests to the host that the answers' pictures and links point to. Even a connection without a request counts. */
let connections = 0;
const elsewhere = createServer((_, response) => response.end('Here.')).on('connection', () => (connections += 1));
const address = () => `http://127.0.0.1:${elsewhere.address().port}`;

let server;
let browser;
before(async () => {
  await once(elsewhere.listen(0, '127.0.0.1'), 'listening');
  [server, browser] = await Promise.all([Server.start(['companions']), openBrowser()]);
});
after(async () => {
  await browser?.close();
  await server?.end();
  elsewhere.closeAllConnections();
  elsewhere.close();
});

/** Opens a talk, says one line, and returns the means to answer it. */
async function asked(t, options) {
  const page = await newcomer(browser, server, options);
  t.after(() => page.context().close());
  let socket;
  let question;
  const send = (frame) => socket.send(JSON.stringify(frame));
  const line = (type, role, order, id, content) => send({ type, role, order, id, content, timestamp: new Date().toISOString() });
  await page.routeWebSocket(/\/ws\//, (opened) => {
    socket = opened;
    opened.onMessage((data) => {
      const { id, content } = JSON.parse(data);
      line('echo', 'user', 1, id, content);
      question = id;
    });
    send({ type: 'connection', session_id: randomUUID() });
  });
  await page.reload();
  await sitDown(page);
  await say(page, 'Tell me.');
  await until('the question', () => question);
  return { page, piece: (content) => send({ type: 'delta', answers: question, content }), finish: (text) => line('ai_response', 'ai', 2, randomUUID(), text) };
}

const CODE = 'def area(r):\n    return 3.14*r*r  # a comment that is far too long for a telephone, or even for a wide bubble\n\n\tprint("<b>")';
const RECIPE = `*She leans in, **very** close.* It is _warm_.
2*r*r + a**2 + b**2 stays, and so does Vec<String> &amp; \`that\`.

## Flatbread

1. Knead:
   - 300 g flour
   - salt
     - fine
2. Wait an hour.

> Slow is good.

| oven | minutes | temperature | rack | thickness | afterwards |
|---|--:|---|---|---|---|
| electric | 12 | considerable | uppermost | fingerbreadth | buttered |

\`\`\`python
${CODE}
\`\`\`

مرحبا بك يا صديقي!

- שלום, חבר!
- Hello, friend!`;

for (const colorScheme of SCHEMES) {
  test(`an answer keeps its shape, within its bubble (${colorScheme})`, async (t) => {
    const { page, piece, finish } = await asked(t, { colorScheme, viewport: { width: 1280, height: 1200 } });
    piece(RECIPE);
    await page.locator('.line.typing table').waitFor();
    assert.deepEqual(await faultsOf(page, `markdown-typing-${colorScheme}`), []);
    finish(RECIPE);
    const words = page.locator('.line.ai[id] .words');
    const texts = (selector) => words.locator(selector).allInnerTexts();
    assert.equal(await words.locator('p').first().innerText(), 'She leans in, very close. It is warm.\n2*r*r + a**2 + b**2 stays, and so does Vec<String> & that.');
    assert.deepEqual(await texts('em strong, h2, ol ul ul li, blockquote, td:nth-child(2), b'), ['very', 'Flatbread', 'fine', 'Slow is good.', '12']);
    assert.equal(await words.locator('pre').textContent(), CODE);
    const directions = await words.locator('.blocks > p, .blocks > ul > li').evaluateAll((all) => all.map((one) => getComputedStyle(one).direction));
    assert.deepEqual(directions, ['ltr', 'rtl', 'rtl', 'ltr']);
    assert.deepEqual(await faultsOf(page, `markdown-1280-${colorScheme}`), []);

    await page.setViewportSize({ width: 390, height: 1300 });
    assert.deepEqual(await faultsOf(page, `markdown-390-${colorScheme}`), []);
    const scrolls = (locator) => locator.evaluate((one) => one.scrollWidth > one.clientWidth);
    assert.deepEqual(await Promise.all([page.getByRole('log'), words, words.locator('.wide'), words.locator('pre')].map(scrolls)), [false, false, true, true]);
    assert.deepEqual(page.faults, []);
  });
}

test('code is copied exactly as written, even if the page has no TLS', async (t) => {
  const { page, finish } = await asked(t);
  finish(RECIPE);
  // This is the only difference for a page that is served over plain HTTP.
  await page.evaluate(() => Object.defineProperty(navigator, 'clipboard', { value: undefined }));
  await press(page, 'Copy code');
  await page.locator('button:focus', { hasText: 'Copied' }).waitFor();
  await page.locator('#words').press('ControlOrMeta+V');
  assert.equal(await page.locator('#words').inputValue(), CODE);
});

test('a picture or link loads nothing until it is pressed', async (t) => {
  const { page, piece, finish } = await asked(t);
  const text = `![A cat](${address()}/cat.png) [A page](${address()}/page) ${address()}/bare <img src="${address()}/tag.png">
<link rel="prefetch" href="/early"> ![Ours](/ours.png) [Run](javascript:alert(1)) [Write](mailto:nora@example.test)`;
  const requests = [];
  page.on('request', (request) => requests.push(request.url()));
  piece(text);
  await page.locator('.line.typing a').first().waitFor();
  finish(text);
  const words = page.locator('.line.ai[id] .words');
  await words.getByRole('link', { name: 'A page' }).hover();
  const links = await words.locator('a').evaluateAll((all) => all.map(({ protocol, rel }) => `${protocol} ${rel}`));
  assert.deepEqual(new Set(links), new Set(['http: noopener noreferrer', 'mailto: noopener noreferrer']));
  assert.match(await words.innerText(), /!\[Ours\]\(\/ours.png\) \[Run\]\(javascript:alert\(1\)\)/);
  assert.deepEqual(await faultsOf(page, 'markdown-links'), []);
  assert.equal(await words.locator('img, link').count(), 0);
  assert.deepEqual([connections, requests.filter((url) => /cat|page$|bare|tag|early|ours/.test(new URL(url).pathname))], [0, []]);
  await words.getByRole('link', { name: 'A cat' }).click();
  await until('the picture that was pressed', () => connections > 0);
  assert.deepEqual(page.faults, []);
});

test('HTML is folded and sanitised, and an opened fold stays open until the answer is complete', async (t) => {
  const { page, piece, finish } = await asked(t);
  const start = '<style>p { color: red }</style><b style="color: red" onclick="x()">Hello.</b><details><summary>Stats</summary>Coins 3 <!-- she';
  const rest = ' lies --></details><script>x()</script>Goodbye.';
  const shown = async (line) => (await page.locator(`${line} .words`).innerText()).replace(/\s+/g, ' ');
  piece(start);
  assert.equal(await until('the first piece', () => shown('.line.typing')), 'Hello. Stats');
  await inTalk(page, 'Stats').click();
  assert.equal(await shown('.line.typing'), 'Hello. Stats Coins 3');

  piece(rest);
  await inTalk(page, 'Goodbye.').waitFor();
  assert.equal(await shown('.line.typing'), 'Hello. Stats Coins 3 Goodbye.');
  finish(start + rest);
  assert.equal(await shown('.line.ai[id]'), 'Hello. Stats Coins 3 Goodbye.');
  assert.equal(await page.locator('.words :is(style, script, [style], [onclick])').count(), 0);
  assert.deepEqual(page.faults, []);
});

const LONG = [
  ['paragraphs', '', 'Some *words*, and **more** of them, so that a line is full.\n\n', 'p'],
  ['one list', '', '- Some *words*, and **more** of them, so that a line is full.\n', 'li'],
  ['one block of code', '```\n', '    total = total + price * count  # and a few words\n', 'pre span'],
];

for (const [what, start, part, selector] of LONG) {
  test(`while 40,000 characters in ${what} stream in, finished blocks are not rendered again, and each frame renders once`, async (t) => {
    const { page, piece } = await asked(t);
    const opening = start + part.repeat(100);
    piece(opening);
    const first = page.locator(`.line.typing .words ${selector}`).first();
    await first.waitFor();
    await first.evaluate((node) => {
      const seen = { node, changes: 0, drawings: 0, frames: 0 };
      const everything = { subtree: true, childList: true, characterData: true, attributes: true };
      new MutationObserver(() => (seen.changes += 1)).observe(node, everything);
      new MutationObserver(() => (seen.drawings += 1)).observe(node.closest('.words'), everything);
      const count = () => {
        seen.frames += 1;
        requestAnimationFrame(count);
      };
      requestAnimationFrame(count);
      globalThis.seen = seen;
    });
    const rest = `${part.repeat((40_000 - opening.length) / part.length)}The end`;
    for (const some of rest.match(/[\s\S]{1,40}/g)) piece(some);
    await page.locator('.line.typing').getByText('The end').waitFor();
    const { isThere, changes, drawings, frames } = await page.evaluate(() => ({ ...globalThis.seen, node: null, isThere: globalThis.seen.node.isConnected }));
    assert.deepEqual({ isThere, changes }, { isThere: true, changes: 0 });
    assert.ok(drawings <= frames, `${drawings} drawings in ${frames} frames`);
    assert.deepEqual(page.faults, []);
  });
}

test('Home does not load the Markdown parser, even for a user with a talk to resume', async () => {
  const page = await newcomer(browser, server);
  const hasReader = async (one) => {
    const scripts = await one.evaluate(() => performance.getEntriesByType('resource').flatMap(({ name }) => (name.endsWith('.js') ? name : [])));
    const sources = await Promise.all(scripts.map(async (url) => (await fetch(url)).text()));
    return sources.some((source) => source.includes('markedjs'));
  };
  await sitDown(page);
  await say(page, '*I wave.* Hello.');
  await page.locator('.line.ai[id]').waitFor();
  assert.equal(await hasReader(page), true);
  const home = await visit(browser, server.url, { storageState: await page.context().storageState() });
  await home.getByText('Go on with Tony Stark').waitFor();
  assert.equal(await hasReader(home), false);
  await Promise.all([page, home].map((one) => one.context().close()));
});
