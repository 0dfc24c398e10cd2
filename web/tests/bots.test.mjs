// Who is there: bots that come, are found, talk and go.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { drawn, faultsOf, openBrowser, picture, SCHEMES, Server, sizesFor, until, visit } from './support.mjs';

/** A phone, a tablet and a desktop. */
const SIZES = [
  { width: 360, height: 740 },
  { width: 768, height: 1024 },
  { width: 1280, height: 800 },
];

let server;
let browser;
before(async () => {
  server = await Server.start(['chatter'], ['--pace', '200ms', '--bots', '60']);
  browser = await openBrowser();
  await until('all bots', async () => (await server.get('/api/directory')).count === 60);
});
after(async () => {
  await browser?.close();
  await server?.end();
});

const rows = (page) => page.locator('tbody tr');
const bots = () => `${server.url}/worlds/chatter/bots`;

for (const scheme of SCHEMES) {
  test(`who is there, by ${scheme}: no violation of accessibility, nothing sticks out`, async () => {
    const problems = [];
    const page = await visit(browser, bots(), { colorScheme: scheme, reducedMotion: 'reduce' });
    await rows(page).first().waitFor();
    for (const size of sizesFor(scheme, SIZES)) {
      await page.setViewportSize(size);
      await drawn(page);
      problems.push(...(await faultsOf(page, `bots-${scheme}-${size.width}`)));
    }
    await page.getByRole('link', { name: 'Now', exact: true }).click();
    await page.locator('li.line').first().waitFor();
    for (const size of sizesFor(scheme, SIZES).slice(0, 1)) {
      await page.setViewportSize(size);
      await page.locator('.residents li').first().waitFor();
      problems.push(...(await faultsOf(page, `street-${scheme}-${size.width}`)));
    }
    await page.setViewportSize(SIZES[2]);
    await page.goto(`${server.url}/ops`);
    await page.locator('.name').first().click();
    await page.getByRole('dialog').locator('canvas').last().waitFor();
    for (const size of sizesFor(scheme, SIZES)) {
      await page.setViewportSize(size);
      problems.push(...(await faultsOf(page, `inbox-${scheme}-${size.width}`)));
    }
    problems.push(...page.faults);
    assert.deepEqual(problems, []);
    await page.context().close();
  });
}

test('one turns the pages of the directory and finds a bot by its name', async () => {
  const page = await visit(browser, bots());
  await until('a full page', async () => (await rows(page).count()) === 50);
  await page.getByRole('button', { name: 'After' }).click();
  await until('the rest', async () => (await rows(page).count()) === 10);
  await page.getByText('51 to 60 of 60').waitFor();
  await page.getByRole('button', { name: 'Before' }).click();
  await until('the first page again', async () => (await rows(page).count()) === 50);
  const { items } = await server.get('/api/directory?limit=200');
  const last = items.at(-1).name;
  await page.getByRole('searchbox').fill(last.slice(0, 5).toUpperCase());
  await page.getByRole('link', { name: last }).first().waitFor();
  await until('only such names', async () => (await rows(page).count()) < 5);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a program from outside is marked, and seen off when it leaves', async () => {
  const page = await visit(browser, bots());
  await rows(page).first().waitFor();
  // The marks last only a few seconds, which a busy machine can miss, so the page's time stands still.
  await page.clock.setFixedTime(Date.now());
  const { key } = await server.post('/api/bots', { type: 'register', name: 'aaa-parrot' });
  const row = rows(page).filter({ hasText: 'aaa-parrot' });
  // A bot that falls silent is removed after ten seconds, and on a busy machine the page may not have asked by then.
  await until('the newcomer, marked as a program from outside', async () => {
    await server.post('/api/bots', { type: 'renew', key });
    return (await row.getByText('its own words').isVisible()) && row.getByText('just came').isVisible();
  });
  await server.post('/api/bots', { type: 'leave', key });
  await row.getByText('gone').waitFor();
  await picture(page, 'bots-gone');
  await page.clock.setFixedTime(Date.now() + 60_000);
  await row.waitFor({ state: 'detached' });
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('one click leads to what bots say, and one to an inbox', async () => {
  const page = await visit(browser, bots());
  await page.locator('.talks a').first().click();
  await page.waitForURL('**/conversations/*');
  await page.locator('li.line').first().waitFor();
  await page.goto(bots());
  const name = await rows(page).first().locator('.name').innerText();
  await page.locator('td.inbox a').first().click();
  await page.waitForURL(`**/ops?inbox=chatter.${name}`);
  await until('that inbox alone', async () => (await page.locator('tbody .name').allInnerTexts()).join() === `chatter.${name}`);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('the page stands still while bots talk', async () => {
  const page = await visit(browser, bots());
  await rows(page).first().waitFor();
  await drawn(page);
  await page.evaluate(() => {
    window.shifts = 0;
    new PerformanceObserver((list) => {
      for (const entry of list.getEntries()) if (!entry.hadRecentInput) window.shifts += entry.value;
    }).observe({ type: 'layout-shift', buffered: true });
  });
  const said = await server.get('/api/stats?world=chatter');
  await until('more conversations', async () => {
    const now = await server.get('/api/stats?world=chatter');
    return now.conversationsClosed > said.conversationsClosed + 5;
  });
  const shifts = await page.evaluate(() => window.shifts);
  assert.ok(shifts < 0.05, `layout shift ${shifts}`);
  await page.context().close();
});
