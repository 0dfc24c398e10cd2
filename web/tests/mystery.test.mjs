// The mystery, played on the page.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newcomer, press, say, UNHURRIED } from './guest.mjs';
import { drawn, faultsOf, openBrowser, QUIET, Server, visit } from './support.mjs';

test('a player questions, confronts, accuses, reads how the secrets travelled, and starts over', async (t) => {
  const server = await Server.start(['mystery'], ['--no-start'], { ...QUIET, ...UNHURRIED });
  t.after(() => server.end());
  const browser = await openBrowser();
  t.after(() => browser.close());
  const page = await newcomer(browser, server, { viewport: { width: 1440, height: 900 } });
  const note = (words) => page.locator('.notes li', { hasText: words });
  const question = async (name) => {
    await press(page, `Question ${name}`);
    await page.getByPlaceholder(`Say something to ${name}`).waitFor();
  };

  await page.goto(server.url);
  await page.getByText('You can accuse after 8 more notes.').waitFor();
  await drawn(page);
  assert.deepEqual(await faultsOf(page, 'case'), []);
  await press(page, 'Question them together');
  await press(page, 'Where were you last night?');
  await page.getByText('5 notes, 0 of 10 secrets').waitFor();

  await question('Cora Harrow');
  await say(page, 'anything strange this morning?');
  await note('empty cup').waitFor();
  await question('Nell Pruitt');
  await note('empty cup').getByRole('button').click();
  await note('alive at midnight').getByText('A secret').waitFor();
  await note('last saw Harrow').getByText('A lie').waitFor();
  assert.deepEqual(await faultsOf(page, 'case-talk'), []);
  await question('Felix Quill');
  await note('alive at midnight').getByRole('button').click();
  await note('read it off the watch').waitFor();

  await page.getByRole('link', { name: 'Back to the scene' }).click();
  for (const name of ['Accuse somebody', 'Felix Quill Accuse', 'Accuse']) await press(page, name);
  await page.getByRole('heading', { name: 'You were right' }).waitFor();
  await page.locator('.secrets > li', { hasText: 'alive at midnight' }).getByText('You told Felix Quill').waitFor();
  assert.deepEqual(await faultsOf(page, 'case-ending'), []);
  await press(page, 'Felix Quill Guilty');
  await page.locator('.narration', { hasText: 'Felix Quill stands accused.' }).waitFor();

  const guest = await visit(browser, server.url, { viewport: { width: 390, height: 844 }, colorScheme: 'dark' });
  await guest.getByText('0 notes').waitFor();
  await drawn(guest);
  assert.deepEqual(await faultsOf(guest, 'case-phone'), []);
  for (const name of ['Jonas Reed Question', 'Did you notice anything odd?']) await press(guest, name);
  await guest.getByText('Winder pulled out').first().waitFor();
  assert.deepEqual(await faultsOf(guest, 'case-phone-talk'), []);
  await press(guest, 'Notes');
  await guest.getByText('1 note,').waitFor();

  await page.goto(server.url);
  for (const name of ['Start over', 'Delete']) await press(page, name);
  await page.getByText('0 notes').waitFor();
});
