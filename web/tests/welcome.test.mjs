// A visitor's first minutes without a model: Home on a phone, joining in, and a first chat.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { answered, goTo, lines, press, say, sitDown } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, until, visit } from './support.mjs';

const PHONE = { viewport: { width: 390, height: 664 }, reducedMotion: 'reduce' };

let server;
let browser;
before(async () => {
  [server, browser] = await Promise.all([Server.start([], ['--no-start'], QUIET), openBrowser()]);
});
after(async () => {
  await browser?.close();
  await server?.end();
});

test('Home leaves a third of a phone to the lines, and joining in goes on from the last of them with a welcome', async () => {
  const page = await visit(browser, server.url, PHONE);
  const worlds = page.getByRole('navigation', { name: 'Worlds' }).locator('a, button');
  await worlds.nth(2).waitFor();
  assert.equal(await worlds.nth(1).innerText(), 'Low Water, a mystery');

  const { conversationId } = await server.start({ from: 'ross', to: 'rachel' });
  await page.locator('.transcript .line').nth(1).waitFor();
  const { height } = await page.getByRole('log').boundingBox();
  assert.ok(height >= 664 / 3, `${height} px`);
  assert.equal(await page.locator('.passage .title').last().evaluate((title) => getComputedStyle(title).position), 'static', 'no heading covers the lines');
  assert.deepEqual(await faultsOf(page, 'home-small-phone'), []);

  // Lines keep appearing, so the last one is noted in the same moment as the click.
  const lastRead = await page.getByRole('link', { name: /^Join in/ }).evaluate((link) => {
    const { id } = [...document.querySelectorAll('.transcript li.line')].at(-1);
    link.click();
    return id;
  });
  const { items } = await server.get(`/api/conversations/${conversationId}/messages`);
  const through = items.find(({ id }) => `m-${id}` === lastRead).order;
  const read = items.filter(({ kind, order }) => kind === 'line' && order <= through).slice(-10);
  await until('the welcome', async () => (await lines(page)).length === read.length + 1);
  assert.match((await lines(page)).at(-1)[1], /\bhi\b/i);

  const offers = page.getByRole('group', { name: 'Questions to ask' }).getByRole('button');
  for (const name of ['Rachel', 'Ross']) {
    const before = (await lines(page)).length;
    await offers.and(page.locator('[aria-disabled=false]')).filter({ hasText: new RegExp(`^${name}:`) }).first().click();
    const answer = await until('an answer', async () => {
      const asked = (await lines(page)).findIndex(([role], index) => index >= before && role === 'user');
      return asked >= 0 && (await page.locator('li.line.said[id] .from').allInnerTexts())[asked + 1];
    });
    assert.equal(answer, name);
  }
  assert.equal(await page.getByRole('log').getByText(/Guest|didn’t hear/).count(), 0);

  await goTo(page, 'Home');
  await page.locator('.go-on').waitFor({ state: 'attached' });
  for (const size of [PHONE.viewport, { width: 360, height: 740 }, { width: 390, height: 844 }]) {
    await page.setViewportSize(size);
    await until(`a third of ${size.height} px for the lines`, async () => (await page.getByRole('log').boundingBox()).height >= size.height / 3);
  }
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('joining in at a place begins with the scene that was read there', async () => {
  const castle = await Server.start(['hogwarts'], [], QUIET);
  const page = await visit(browser, castle.url, PHONE);
  try {
    // The place of the last scene may have emptied, and the button then leads to another one.
    const scene = await until('a scene at a place where somebody has stayed', () =>
      page.evaluate(() => {
        const read = [...document.querySelectorAll('.transcript .scene')].at(-1);
        const link = read && document.querySelector(`.foot a[aria-label="Join in at ${read.querySelector('h2').textContent}"]`);
        link?.click();
        return link && read.querySelector('.what').textContent;
      }),
    );
    await page.waitForURL(/\/rooms\//);
    await page.locator('li.line.said[id] .from').waitFor();
    assert.equal(await page.getByRole('log').getByText(scene).count(), 1, scene);
    assert.deepEqual(page.faults, []);
  } finally {
    await page.context().close();
    await castle.end();
  }
});

test('a bundled character speaks first in a new chat, and Talks shows the latest line under the title', async () => {
  const page = await visit(browser, server.url, PHONE);
  await sitDown(page, 'Joey');
  const hello = page.getByRole('log').getByText('Hey! Pull up some couch.');
  await hello.waitFor();
  await say(page, 'Hello!');
  await answered(page, 1);
  await page.waitForURL(/\/chat\/[0-9a-f-]{36}\/[0-9a-f-]{36}$/);
  await page.reload();
  await answered(page, 1);
  assert.equal(await hello.count(), 1);

  await say(page, 'What do you do?');
  await answered(page, 2);
  const [, latest] = (await lines(page)).at(-1);
  await goTo(page, 'Talks');
  await page.getByRole('link', { name: /^Joey/ }).filter({ hasText: 'Hello!' }).filter({ hasText: latest.slice(0, 30) }).waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('on a phone, an interview marks each new note, shows all its questions, and leads back to the scene', async () => {
  const page = await visit(browser, server.url, PHONE);
  await press(page, 'Open Low Water, a mystery');
  await press(page, 'Jonas Reed Question');
  const questions = page.getByRole('group', { name: 'Questions to ask' });
  await questions.getByRole('button').nth(3).waitFor();
  assert.ok(await questions.evaluate((group) => group.scrollHeight <= group.clientHeight));

  await press(page, 'Did you notice anything odd?');
  await page.locator('li.line', { hasText: 'Winder pulled out' }).getByText('New note').waitFor();
  await page.getByRole('button', { name: 'Notes 1' }).waitFor();
  await say(page, 'What about his watch?');
  await answered(page, 2);
  const [, [, told], , [, repeated]] = await lines(page);
  assert.equal(repeated, told);
  assert.equal(await page.getByText('New note').count(), 1);
  assert.deepEqual(await faultsOf(page, 'interview-small-phone'), []);

  await page.getByRole('link', { name: 'Back to the scene' }).click();
  await page.getByRole('heading', { level: 1, name: 'Low Water' }).waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});
