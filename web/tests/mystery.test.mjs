// The mystery, played on the page.
import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { agree, answered, inTalk, lines, newcomer, PASSWORD, press, say, signIn, UNHURRIED } from './guest.mjs';
import { drawn, faultsOf, openBrowser, QUIET, Server, visit } from './support.mjs';

/** Presses a button, and the one with the same label in the dialog that it opens. */
async function confirm(page, name) {
  await press(page, name);
  await page.getByRole('alertdialog').getByRole('button', { name, exact: true }).click();
}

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
  await page.getByLabel('Whom you ask').selectOption({ label: 'Ask Felix Quill' });
  await say(page, 'Did you kill him?');
  await inTalk(page, 'Felix Quill: Did you kill him?').waitFor();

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
  await page.getByRole('figure', { name: 'Felix Quill' }).getByText('Peppermint?').waitFor();
  await page.locator('.secrets > li', { hasText: 'alive at midnight' }).getByText('You told Felix Quill').waitFor();
  assert.deepEqual(await faultsOf(page, 'case-ending'), []);
  await press(page, 'Felix Quill Guilty');
  await page.locator('.narration', { hasText: 'Felix Quill stands accused.' }).waitFor();

  const guest = await visit(browser, server.url, { viewport: { width: 390, height: 844 }, colorScheme: 'dark' });
  await guest.getByText('0 notes').waitFor();
  await drawn(guest);
  assert.deepEqual(await faultsOf(guest, 'case-phone'), []);
  for (const name of ['Jonas Reed Question', 'Did you notice anything odd?']) await press(guest, name);
  await inTalk(guest, 'Winder pulled out').waitFor();
  assert.deepEqual(await faultsOf(guest, 'case-phone-talk'), []);
  await press(guest, 'Notes 1');
  await guest.getByText('1 note,').waitFor();

  // The dialog stays open although the verdict arrives after it.
  const dialog = page.getByRole('alertdialog');
  await page.route('**/me/cases/*', async (route) => {
    await dialog.waitFor();
    await route.continue();
  }, { times: 1 });
  await page.goto(server.url);
  await press(page, 'Start over');
  await page.getByText('You were right').waitFor();
  await dialog.getByRole('button', { name: 'Start over' }).click();
  await page.getByText('0 notes').waitFor();
});

test('a guest on the same machine finds every secret by clicks, saves, types an accusation, loads and starts over', async (t) => {
  const server = await Server.start(['mystery'], ['--no-start'], { ...QUIET, ...UNHURRIED });
  t.after(() => server.end());
  const browser = await openBrowser();
  t.after(() => browser.close());
  const page = await visit(browser, server.url, { viewport: { width: 1440, height: 900 } });
  const question = async (name) => {
    await press(page, `Question ${name}`);
    await page.getByPlaceholder(`Say something to ${name}`).waitFor();
  };
  const click = async (button) => {
    await button.waitFor();
    const before = (await lines(page)).filter(([role]) => role === 'ai').length;
    await button.click();
    await answered(page, before + 1);
  };
  const topic = (name) => page.getByRole('group', { name: 'Questions to ask' }).getByRole('button', { name });
  const ask = (name) => click(topic(name));
  const put = (words) => click(page.locator('.notes li', { hasText: words }).getByRole('button'));

  await press(page, 'Cora Harrow Question');
  await ask('anything odd');
  await topic('anything odd').waitFor({ state: 'detached' });
  await say(page, 'You killed him.');
  await page.getByText('You need 7 more notes before you can accuse Cora Harrow.').waitFor();

  await question('Felix Quill');
  for (const name of ['anything odd', 'about yourself']) await ask(name);
  await question('Cora Harrow');
  await put('is unbroken');
  await question('Jonas Reed');
  await put('meant to leave');
  await question('Nell Pruitt');
  await put('empty cup');
  for (const name of ['half past twelve', /helpful|kind|admire/, 'those boots']) await ask(name);
  await question('Ida Vane');
  await put('back stairs');
  for (const name of ['What letter', 'Who slept in room four']) await ask(name);
  await question('Felix Quill');
  for (const words of ['alive at midnight', 'sea water', 'A college']) await put(words);
  await page.getByText('14 notes, 10 of 10 secrets').waitFor();
  assert.equal(await page.getByText(/lines? left|used up/).count(), 0);

  await press(page, 'Save');
  await page.getByText('Saved.').waitFor();
  await say(page, 'I arrest you for the murder.');
  await page.getByRole('alertdialog', { name: 'Accuse Felix Quill?' }).waitFor();
  await press(page, 'Cancel');
  assert.deepEqual(await faultsOf(page, 'case-accusing'), []);
  for (const name of ['Accuse Felix Quill', 'Accuse']) await press(page, name);
  await page.getByRole('heading', { name: 'You were right' }).waitFor();

  await confirm(page, 'Load');
  await page.getByText('14 notes').waitFor();
  await page.getByRole('button', { name: /^Nell Pruitt/ }).click();
  await page.getByPlaceholder('Say something to Nell Pruitt').waitFor();
  await confirm(page, 'Start over');
  await page.getByText('You can accuse after 8 more notes.').waitFor();
  await page.reload();
  await press(page, 'Cora Harrow Question');
  await ask('anything odd');
  await page.getByText('1 note,').waitFor();
  assert.deepEqual(page.faults, []);
});

test('every save is listed with what it holds, also that of a guest who has signed in, and none is replaced unasked', async (t) => {
  const server = await Server.start(['mystery'], ['--no-start'], { ...QUIET, ...UNHURRIED });
  t.after(() => server.end());
  const browser = await openBrowser();
  t.after(() => browser.close());
  const member = await newcomer(browser, server, { viewport: { width: 1440, height: 900 } });
  await member.goto(server.url);
  await press(member, 'Save');
  await member.getByText('0 lines, saved').waitFor();

  const page = await visit(browser, server.url, { viewport: { width: 1440, height: 900 } });
  const saves = page.getByRole('list', { name: 'Your saves' }).getByRole('listitem');
  await press(page, 'Cora Harrow Question');
  await say(page, 'Where were you last night?');
  await answered(page, 1);
  await press(page, 'Save');
  await saves.getByText('2 lines, saved').waitFor();
  await page.goto(`${server.url}/you`);
  await press(page, 'I have an account');
  await signIn(page, member.username, PASSWORD);
  await page.getByRole('button', { name: 'Sign out', exact: true }).waitFor();

  await page.goto(server.url);
  await saves.filter({ hasText: 'notebook (guest): 2 lines' }).waitFor();
  assert.deepEqual(await faultsOf(page, 'case-saves'), []);
  await press(page, 'Save');
  await page.getByRole('alertdialog', { name: 'Replace your save?' }).getByText('It has 0 lines').waitFor();
  await agree(page, 'Cancel');
  await saves.filter({ hasText: 'notebook: 0 lines' }).waitFor();
  await press(page, 'Save');
  await agree(page, 'Replace');
  await saves.filter({ hasText: 'notebook: 2 lines' }).waitFor();
  assert.deepEqual(page.faults, []);
});

test('a player pairs two notes on a phone, and names the evidence for an accusation', async (t) => {
  const manual = await readFile(new URL('../../docs/worlds/mysteries.md', import.meta.url), 'utf8');
  const folder = await mkdtemp(join(tmpdir(), 'parlor-manor-'));
  t.after(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'manor.toml'), [...manual.matchAll(/```toml\n(.*?)```/gs)].map(([, block]) => block).join('\n'));
  const server = await Server.start([join(folder, 'manor.toml')], ['--no-start'], { ...QUIET, ...UNHURRIED });
  t.after(() => server.end());
  const browser = await openBrowser();
  t.after(() => browser.close());
  const page = await visit(browser, server.url, { viewport: { width: 390, height: 844 }, colorScheme: 'dark', reducedMotion: 'reduce' });

  await press(page, 'Vera Ashby Question');
  for (const [index, question] of ['Where were you last night?', 'What else can you tell me?', 'What else can you tell me?'].entries()) {
    await press(page, question);
    await answered(page, index + 1);
  }

  await page.goto(server.url);
  for (const name of ['Dr Lomax Question', /^Notes/, /^Pair.*poured/]) await press(page, name);
  assert.deepEqual(await faultsOf(page, 'case-pairing'), []);
  await press(page, /^Confront with both.*dry/);
  await inTalk(page, 'only just dropped').waitFor();

  await say(page, 'You killed him.');
  await page.getByRole('radio', { name: /poured/ }).check();
  assert.deepEqual(await faultsOf(page, 'case-evidence'), []);
  await press(page, 'Accuse');
  await page.getByRole('heading', { name: 'It was Dr Lomax, but you could not prove it' }).waitFor();
  assert.deepEqual(page.faults, []);
});
