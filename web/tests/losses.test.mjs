// Nothing is lost by accident: a destructive press asks first, and what was saved is there later.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { card } from './card.mjs';
import { agree, goTo, newcomer, press, sitDown } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server } from './support.mjs';

let server;
let browser;
before(async () => {
  [server, browser] = await Promise.all([Server.start(['companions', 'friends'], ['--no-start'], QUIET), openBrowser()]);
});
after(async () => {
  await browser?.close();
  await server?.end();
});

test('neither a double click nor a doubled or held Enter agrees to a question', async () => {
  const page = await newcomer(browser, server);
  const letter = { id: '1', world: 'friends', inbox: 'mind', reason: 'unreadable', at: '2026-01-01T00:00:00Z' };
  let drops = 0;
  await page.route('**/api/dead-letters?world=friends', (route) => route.fulfill({ json: { items: [letter], nextCursor: null } }));
  await page.route('**/api/dead-letters/drop*', (route) => route.fulfill({ json: { count: ++drops } }));
  await page.clock.install();
  await page.goto(`${server.url}/ops`);
  const drop = page.getByRole('button', { name: 'Drop the letter to mind' });
  const yes = page.getByRole('alertdialog').getByRole('button', { name: 'Drop' });
  await drop.waitFor();

  // The second press comes at once, and hits the button that agrees.
  await page.clock.pauseAt(Date.now() + 60_000);
  await drop.evaluate((button) => button.click());
  await yes.evaluate((button) => button.click());
  await page.keyboard.down('Enter');
  await page.clock.resume();

  // It comes late, but the browser counts it as a repetition.
  await yes.click({ trial: true });
  await yes.evaluate((button) => button.dispatchEvent(new MouseEvent('click', { detail: 2, bubbles: true, cancelable: true })));
  await yes.focus();
  await page.keyboard.down('Enter');
  await page.keyboard.up('Enter');
  assert.deepEqual(await faultsOf(page, 'question'), []);
  assert.equal(drops, 0);

  await agree(page, 'Drop');
  assert.equal(drops, 1);
  await page.context().close();
});

test('a talk with an edited greeting or a note is listed before its first line, and the greeting is not replaced unasked', async () => {
  const page = await newcomer(browser, server);
  await goTo(page, 'Characters');
  await page.getByLabel('Import cards').setInputFiles({ name: 'Ada.png', mimeType: 'image/png', buffer: card('Ada', [9, 9, 9], undefined, { alternate_greetings: ['Closed.'] }) });
  await page.getByText('Imported 1 character').waitFor();
  await sitDown(page, 'Ada');
  await press(page, 'Edit the greeting');
  await page.getByLabel('The words of this line').fill('You again.');
  await press(page, 'Save changes');
  await page.getByRole('button', { name: 'Edit the greeting' }).waitFor();
  await sitDown(page);
  await press(page, 'This talk: title, note and more');
  await page.getByLabel('Author’s note').fill('It rains.');
  await press(page, 'Save');
  await page.getByRole('dialog').waitFor({ state: 'detached' });

  await page.goto(`${server.url}/talks`);
  await page.getByRole('link', { name: /Tony Stark.*Nothing was said yet/ }).waitFor();
  await page.getByRole('link', { name: /Ada.*Nothing was said yet/ }).click();
  await page.getByText('You again.').waitFor();
  await press(page, 'The next greeting');
  await agree(page, 'Replace');
  await page.getByText('Closed.').waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a form leaves the fields that were not changed in it as another tab has saved them', async () => {
  const page = await newcomer(browser, server);
  await page.goto(`${server.url}/you`);
  await press(page, 'Make a persona');
  await page.getByLabel('Your name as this persona').fill('Vex');
  await press(page, 'Create persona');
  await press(page, 'Edit the persona Vex');
  await page.getByLabel('Who you are').fill('A smuggler.');
  const other = await page.context().newPage();
  await other.goto(page.url());
  await press(other, 'Edit the persona Vex');
  await other.getByLabel('Your name as this persona').fill('Wren');

  for (const one of [other, page]) {
    await one.getByRole('dialog').getByRole('button', { name: 'Save' }).click();
    await one.getByRole('dialog').waitFor({ state: 'detached' });
  }

  const [{ name, description }] = (await (await page.request.get(`${server.url}/me/personas`)).json()).items;
  assert.deepEqual([name, description], ['Wren', 'A smuggler.']);
  await page.context().close();
});
