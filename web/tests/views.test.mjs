// Every view, at every size and in both themes: readable, reachable, and with no overflow.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { drawn, faultsOf, live, openBrowser, QUIET, SCHEMES, Server, SIZES, sizesFor, until, visit } from './support.mjs';

let server;
let browser;
let talk;
before(async () => {
  server = await Server.start(['friends'], ['--pace', '0'], QUIET);
  browser = await openBrowser();
  for (let i = 0; i < 5; i += 1) await server.start();
  // Whatever the dice say, Ross has lines to quote, and there is a word to search for.
  talk = (await server.start({ from: 'ross', message: 'Sandwich first, questions later.' })).conversationId;
  await until('the end of a conversation', async () => (await server.get(`/api/conversations/${talk}`)).status === 'CLOSED');
});
after(async () => {
  await browser?.close();
  await server?.end();
});

/** `grows`: the view fills a wide window. The others look the same there as in a medium one. */
const views = () => [
  { name: 'now', path: '/', shows: 'li.line', grows: true },
  { name: 'start', opens: (page) => page.getByRole('button', { name: 'Start a conversation' }).click() },
  { name: 'packet', opens: (page) => page.locator('li.line button').last().click() },
  { name: 'people', path: '/worlds/friends/people', shows: '.cast li' },
  { name: 'character', path: '/worlds/friends/people/ross', shows: '.quotes li', grows: true },
  { name: 'about', path: '/worlds/friends/about', shows: '.pace' },
  { name: 'past', path: '/conversations', shows: '.list li' },
  { name: 'search', path: '/worlds/friends/past?q=the', shows: '.found, .notice' },
  { name: 'nothing', path: '/conversations?q=zzzzzzzz', shows: '.notice' },
  { name: 'conversation', path: `/conversations/${talk}`, shows: 'li.line', grows: true },
  { name: 'ops', path: '/ops', shows: '.spark canvas', grows: true },
  { name: 'missing', path: '/no/such/page', shows: '.notice' },
];

for (const scheme of SCHEMES) {
  for (const size of sizesFor(scheme)) {
    test(`every view by ${scheme} at ${size.width} px: no violation of accessibility, nothing sticks out`, async () => {
      const problems = [];
      const page = await visit(browser, server.url, { viewport: size, colorScheme: scheme, reducedMotion: 'reduce' });
      for (const { name, path, shows, opens, grows } of views()) {
        if (size === SIZES[2] && !grows) continue;
        if (path) {
          await page.goto(server.url + path);
          await page.locator(shows).first().waitFor();
        }
        if (path === '/') await live(page);
        if (opens) {
          await opens(page);
          await page.getByRole('dialog').waitFor();
        }
        await drawn(page);
        problems.push(...(await faultsOf(page, `${name}-${scheme}-${size.width}`)));
        if (opens) await page.keyboard.press('Escape');
      }
      problems.push(...page.faults);
      assert.deepEqual(problems, []);
      await page.context().close();
    });
  }
}

test('one finds what was said by its words, and comes to the line', async () => {
  const page = await visit(browser, server.url);
  const { items } = await server.get(`/api/conversations/${talk}/messages?limit=1`);
  const word = items[0].text.match(/^\w+/)[0];
  await page.goto(`${server.url}/conversations`);
  await until('the index', async () => {
    await page.getByRole('searchbox').fill('');
    await page.getByRole('searchbox').fill(word);
    await page.keyboard.press('Enter');
    await page.waitForURL(`**q=${word}`);
    return page.locator('.found mark').first().waitFor({ timeout: 2_000 }).then(() => true, () => false);
  });
  await page.locator('.found a').first().click();
  await page.locator('.line.marked').waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a conversation can be taken along as a document and as JSON lines', async () => {
  const page = await visit(browser, `${server.url}/conversations/${talk}`);
  for (const [button, name] of [['Download', '.md'], ['JSON lines', '.jsonl']]) {
    const [file] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: button }).click(),
    ]);
    assert.ok(file.suggestedFilename().endsWith(name));
    const text = await readFile(await file.path(), 'utf8');
    assert.ok(text.length > 100);
  }
  await page.context().close();
});

test('operations show the inboxes of the cast and a role that is up', async () => {
  const page = await visit(browser, `${server.url}/ops`);
  await page.getByRole('row', { name: /q-Ross/ }).waitFor();
  await page.locator('.status.up').first().waitFor();
  await page.locator('.spark canvas').first().waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('operations switch faults on and off, on a server that was started for them', async (t) => {
  const faulty = await Server.start(['friends'], ['--faults', '--no-start']);
  t.after(() => faulty.end());
  const page = await visit(browser, `${faulty.url}/ops`);
  const isReady = async () => (await fetch(`${faulty.url}/ready`)).ok;
  await page.getByLabel('Each fault ends automatically after').selectOption('10m');
  await page.getByRole('button', { name: /Switch on\sbroker-away/ }).click();
  await page.getByText(/on for (600|5\d\d) s/).waitFor();
  assert.equal(await isReady(), false);
  await page.getByRole('button', { name: /End\sbroker-away/ }).click();
  await until('the broker is back', isReady);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('who goes to another view by keyboard is at its heading', async () => {
  const page = await visit(browser, server.url);
  await live(page);
  for (const [name, heading] of [['Cast', 'Cast'], ['Past', 'Conversations'], ['About', 'About Central Perk'], ['Now', 'Central Perk']]) {
    await page.getByRole('navigation', { name: 'This world' }).getByRole('link', { name }).focus();
    await page.keyboard.press('Enter');
    await until(`the focus at ${heading}`, () => page.evaluate(() => document.activeElement?.tagName === 'H1' && document.activeElement.textContent).then((text) => text === heading));
  }
  await page.goBack();
  await until('the focus after going back', () => page.evaluate(() => document.activeElement?.textContent === 'About Central Perk'));
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a filter that could not be asked recovers by itself', async () => {
  const page = await visit(browser, `${server.url}/conversations`);
  await page.locator('.list li').first().waitFor();
  await page.route('**/api/conversations?**', (route) => route.abort());
  await page.getByLabel('State').selectOption('CLOSED');
  await page.getByRole('button', { name: 'Try again' }).waitFor();
  await page.unroute('**/api/conversations?**');
  await page.locator('.list li').first().waitFor();
  assert.equal(await page.getByRole('button', { name: 'Try again' }).count(), 0);
  await page.context().close();
});

test('a part of the page that does not come is told of inside the frame, and comes when asked again', async () => {
  const page = await visit(browser, server.url);
  await page.route('**/assets/About-*.js', (route) => route.abort());
  await page.getByRole('link', { name: 'About', exact: true }).click();
  await page.getByRole('heading', { level: 1, name: 'This page can’t be loaded' }).waitFor();
  await page.getByRole('navigation', { name: 'This world' }).waitFor();
  await page.unroute('**/assets/About-*.js');
  await page.getByRole('button', { name: 'Load again' }).click();
  await page.getByRole('heading', { level: 1, name: 'About Central Perk' }).waitFor();
  await page.context().close();
});

test('the page says what it is before any script has come', async () => {
  const page = await visit(browser, server.url, { javaScriptEnabled: false });
  await page.getByRole('heading', { level: 1, name: /^A house full of characters/ }).waitFor();
  await page.context().close();
});
