// The user's account: name, password, sign-ins, and what remains after signing out.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { agree, answered, goTo, newcomer, PASSWORD, press, say, signIn, sitDown, yourTalks } from './guest.mjs';
import { faultsOf, openBrowser, Server, until } from './support.mjs';

let server;
let browser;
before(async () => {
  server = await Server.start(['companions']);
  browser = await openBrowser({ keeps: true });
});
const member = (options) => newcomer(browser, server, options);
after(async () => {
  await browser?.close();
  await server?.end();
});

const signInForm = (page) => page.getByRole('heading', { level: 2, name: 'Sign in' }).waitFor();

test('after signing out, the back button shows nothing of the previous user', async () => {
  const page = await member();
  await sitDown(page);
  await say(page, 'This stays between us.');
  await answered(page, 1);
  await goTo(page, 'Talks');
  const talks = yourTalks(page);
  await talks.getByText('This stays between us.').waitFor();
  await page.evaluate(() => {
    window.isKept = true;
  });
  await page.goto(`${server.url}/docs/`);
  // A page restored from the browser's cache is not reloaded.
  await page.goBack({ waitUntil: 'commit' });
  await talks.getByText('This stays between us.').waitFor();
  assert.ok(await page.evaluate(() => window.isKept), 'the browser has kept the page');
  await page.goto(`${server.url}/docs/`);
  const other = await page.context().newPage();
  await other.goto(`${server.url}/you`);
  await other.getByRole('button', { name: 'Sign out' }).click();
  await signInForm(other);
  await page.goBack({ waitUntil: 'commit' });
  assert.equal(await page.getByText('This stays between us.').isVisible(), false);
  await page.getByRole('link', { name: 'Choose somebody to talk with' }).waitFor();
  assert.equal(await page.getByText('This stays between us.').count(), 0);
  assert.ok(await page.evaluate(() => window.isKept), 'the browser has kept the page again');
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('changing the password signs out every other browser at once, but not this one', async () => {
  const page = await member();
  const elsewhere = await browser.newContext();
  const other = await elsewhere.newPage();
  await other.goto(`${server.url}/you`);
  await signIn(other, page.username);
  await other.getByRole('heading', { name: 'Password' }).waitFor();
  await goTo(page, 'You');
  const sheet = page.getByRole('main');
  await until('both browsers', async () => (await sheet.getByText('Chrome on Linux').count()) === 2);
  const next = 'three dry umbrellas';
  await sheet.getByLabel('Current password').fill(PASSWORD);
  await sheet.getByLabel('The new password').fill(next);
  await sheet.getByRole('button', { name: 'Change it' }).click();
  await sheet.getByText('Changed.').waitFor();
  await signInForm(other);
  await until('this browser alone', async () => (await sheet.getByText('Chrome on Linux').count()) === 1);
  await signIn(other, page.username, next);
  await other.getByRole('heading', { name: 'Password' }).waitFor();
  await page.reload();
  await sheet.getByRole('button', { name: 'Sign out Chrome on Linux' }).click();
  await agree(page, 'Sign out');
  await signInForm(other);
  await elsewhere.close();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('the account page works on a phone and a desktop, and a changed name is used', async () => {
  const page = await member();
  const problems = [];
  await goTo(page, 'You');
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 844 });
    const sheet = page.getByRole('main');
    await sheet.getByText('here', { exact: true }).waitFor();
    problems.push(...(await faultsOf(page, `account-${width}`)));
    await sheet.getByRole('button', { name: 'Delete your account' }).click();
    problems.push(...(await faultsOf(page, `account-delete-${width}`)));
    await page.getByRole('button', { name: 'Cancel' }).click();
  }
  await page.getByLabel('Dark').check();
  assert.equal(await page.evaluate(() => document.documentElement.dataset.scheme), 'dark');
  const name = page.getByLabel('Your name, for characters');
  await name.fill('Marla\u202e');
  await press(page, 'Save');
  await page.getByRole('alert').getByText('invisible').waitFor();
  await name.fill('Marla');
  await press(page, 'Save');
  await page.getByText('They call you Marla').waitFor();
  await page.getByRole('heading', { level: 1, name: 'You, Marla' }).waitFor();
  await page.getByRole('button', { name: 'Sign out' }).click();
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 844 });
    await page.getByRole('button', { name: 'I am new here' }).click();
    problems.push(...(await faultsOf(page, `sign-up-${width}`)));
    await page.getByRole('button', { name: 'I have an account' }).click();
  }
  assert.deepEqual([...problems, ...page.faults], []);
  await page.context().close();
});

test('a person can opt out of gossip', async () => {
  const page = await member();
  await page.goto(`${server.url}/you`);
  const gossip = page.getByRole('switch', { name: 'Characters may pass on what I say' });
  assert.ok(await gossip.isChecked());
  await gossip.uncheck();
  await page.getByText('From now on, nothing that you say is passed on.').waitFor();
  await page.reload();
  assert.equal(await gossip.isChecked(), false);
});
