// The first minutes with plain `parlor up`: more worlds, a character of one's own, an invitation, signing up.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { agree, answered, box, fromMenu, goTo, newcomer, openSeats, press, say, setTable, signUp } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, visit } from './support.mjs';

const CALM = { reducedMotion: 'reduce' };
const PHONE = { ...CALM, viewport: { width: 390, height: 844 } };

let server;
let browser;
before(async () => {
  [server, browser] = await Promise.all([Server.start([], [], QUIET), openBrowser()]);
});
after(async () => {
  await browser?.close();
  await server?.end();
});

const button = (page, name) => page.getByRole('button', { name, exact: true });
/** Finds texts that overflow: horizontally by any amount, or vertically by a line. */
const cut = (locator) => locator.evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth || one.scrollHeight > one.clientHeight + 8).map((one) => one.textContent));

test('the operator opens a world on Home, finds it after a restart, and closes it on its About tab; a visitor is offered none', async () => {
  const visitor = await visit(browser, server.url, { ...CALM, extraHTTPHeaders: { 'x-forwarded-for': '203.0.113.7' } });
  await visitor.getByRole('heading', { level: 1, name: 'Central Perk' }).waitFor();
  assert.equal(await visitor.getByRole('navigation', { name: 'Worlds' }).count(), 0);
  await visitor.context().close();

  for (const [size, options] of [['wide', CALM], ['phone', PHONE]]) {
    const page = await visit(browser, server.url, options);
    await button(page, 'Open Hogwarts').waitFor();
    await page.getByRole('link', { name: 'New world' }).waitFor();
    const listed = await page.getByRole('navigation', { name: 'Worlds' }).locator('a, button').allInnerTexts();
    assert.equal(listed.length, 7);
    assert.deepEqual(await faultsOf(page, `one-world-${size}`), []);
    await server.start();
    await page.getByText('Talking now').waitFor();
    assert.deepEqual(await cut(page.locator('.voice')), []);
    await press(page, 'Open Hogwarts');
    await page.getByRole('heading', { level: 1, name: 'Hogwarts' }).waitFor();
    await goTo(page, 'Home');
    await page.getByRole('link', { name: 'New world' }).waitFor();
    assert.deepEqual(await page.getByRole('navigation', { name: 'Worlds' }).locator('a, button').allInnerTexts(), listed);
    assert.deepEqual(await faultsOf(page, `two-worlds-${size}`), []);
    await goTo(page, 'Server');
    assert.deepEqual(await faultsOf(page, `server-${size}`), []);
    const map = await visit(browser, `${server.url}/worlds/hogwarts`, options);
    await map.getByRole('heading', { name: 'Herbology greenhouse' }).first().waitFor();
    assert.deepEqual(await cut(map.locator('.place h2')), []);
    await map.context().close();
    await server.kill();
    await server.run();
    await page.goto(`${server.url}/worlds/hogwarts/about`);
    await press(page, 'Close this world');
    await agree(page, 'Close it');
    await button(page, 'Open Hogwarts').waitFor();
    await goTo(page, 'Home');
    await page.getByRole('heading', { level: 1, name: 'Central Perk' }).waitFor();
    assert.deepEqual(page.faults, []);
    await page.context().close();
  }
});

test('an invitation names its host and characters, and asks a guest for a name', async () => {
  const host = await newcomer(browser, server, CALM);
  await setTable(host, 'Ross', 'Rachel');
  await openSeats(host);
  const link = await host.getByLabel('Invitation link').inputValue();

  const guest = await visit(browser, `${link.slice(0, -4)}zzzz`, PHONE);
  await guest.getByRole('heading', { name: 'This invitation is no longer valid' }).waitFor();
  await guest.goto(link);
  await guest.getByText(`${host.called} keeps a seat for you at a table with the AI characters Ross and Rachel.`).waitFor();
  await guest.getByLabel('What should they call you?').fill('Nora');
  assert.deepEqual(await faultsOf(guest, 'invitation'), []);
  await press(guest, 'Take the seat as a guest');
  await host.getByRole('list', { name: 'At the table' }).getByText('Nora', { exact: true }).waitFor();
  await Promise.all([host, guest].map((page) => page.context().close()));
});

test('a guest may talk without a name, and a given name is used at once in the open talk', async () => {
  const page = await visit(browser, `${server.url}/talks?world=friends&with=ross`, CALM);
  await press(page, 'Talk with Ross');
  const question = page.getByLabel('What should they call you?');
  await page.locator('#words:focus').waitFor();
  await say(page, 'Hello, Ross.');
  await answered(page, 1);
  await fromMenu(page);
  assert.deepEqual(await faultsOf(page, 'guest-name'), []);
  await box(page).fill('Not yet said');
  await question.fill('Ines');
  await question.press('Enter');
  await question.waitFor({ state: 'detached' });
  assert.equal(await box(page).inputValue(), 'Not yet said');
  await say(page, 'How are you?');
  await answered(page, 2);
  await page.getByText(/Guest \d|Not heard by|didn’t hear/).first().waitFor({ state: 'detached' });
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('after a guest signs up, their earlier lines are not marked as unheard', async () => {
  const page = await visit(browser, `${server.url}/talks?world=friends&with=ross`, CALM);
  await press(page, 'Talk with Ross');
  await say(page, 'Hello, Ross.');
  await answered(page, 1);
  await fromMenu(page, 'Keep this talk');
  await signUp(page, 'nora', 'Nora');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await say(page, 'How are you?');
  await answered(page, 2);
  assert.equal(await page.getByText(/Not heard by|Heard (only )?by/).count(), 0);
  await page.context().close();
});

test('a guest sees what is remembered of them', async () => {
  const page = await visit(browser, `${server.url}/talks?world=friends&with=ross`, CALM);
  await press(page, 'Talk with Ross');
  await say(page, 'I live in Lisbon.');
  await answered(page, 1);
  await press(page, 'Memory');
  await page.getByRole('list', { name: 'What Ross remembers' }).getByText('I live in Lisbon.').waitFor();
  await page.context().close();
});

test('the first screen leads the operator to their cards, and a visitor is told what is required', async () => {
  const stranger = await visit(browser, server.url, PHONE);
  const offer = stranger.getByRole('link', { name: 'bring your cards' });
  await offer.waitFor();
  assert.deepEqual(await faultsOf(stranger, 'make-offered'), []);
  await offer.click();
  await stranger.getByRole('searchbox').fill('joey');
  await stranger.getByText('1 character', { exact: true }).waitFor();
  await press(stranger, 'Make a character');
  await stranger.getByText('You need an account on this server').waitFor();
  await signUp(stranger, 'maker', 'Mae');
  await stranger.getByRole('dialog', { name: 'Make a character' }).waitFor();
  const operator = await newcomer(browser, server, CALM);
  await goTo(operator, 'Characters');
  await button(operator, 'Make a character').waitFor();

  const visitor = await newcomer(browser, server, { ...PHONE, extraHTTPHeaders: { 'x-forwarded-for': '203.0.113.7' } });
  await goTo(visitor, 'Characters');
  await visitor.getByLabel('Whose characters').selectOption('Yours');
  await visitor.getByText('This server takes no characters from visitors').waitFor();
  assert.equal(await button(visitor, 'Make a character').count(), 0);
  await Promise.all([stranger, operator, visitor].map((page) => page.context().close()));
});

test('a user can make a character, and clicking on it resumes the talk', async () => {
  const page = await newcomer(browser, server, CALM);
  await goTo(page, 'Characters');
  await press(page, 'Make a character');
  const sheet = page.getByRole('dialog');
  await sheet.getByLabel('Name', { exact: true }).fill('Marla');
  await sheet.locator('textarea').first().fill('She keeps a lighthouse.');
  await sheet.locator('button[type=submit]').click();
  await page.getByRole('link', { name: 'Marla', exact: true }).click();
  await box(page).waitFor();
  await say(page, 'Is the lamp lit?');
  await answered(page, 1);
  const talk = new URL(page.url()).pathname;
  await goTo(page, 'Characters');
  await page.getByRole('link', { name: 'Marla', exact: true }).click();
  await page.waitForURL(server.url + talk);
  await page.context().close();
});
