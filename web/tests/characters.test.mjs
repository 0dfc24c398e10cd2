// A collection of cards: bringing it, finding in it, editing it, and casting tables and worlds from it.
import assert from 'node:assert/strict';
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { card } from './card.mjs';
import { agree, answered, box, goTo, inTalk, lines, newcomer, openSeats, press, say, STRANGER } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, until, visit } from './support.mjs';

let server;
let browser;
let folder;
before(async () => {
  [server, browser] = await Promise.all([Server.start(['companions'], [], { ...QUIET, PARLOR_PUBLIC_URL: 'http://parlor.example/' }), openBrowser()]);
  folder = join(server.folder, 'cards');
  await mkdir(join(folder, 'old'), { recursive: true });
  await writeFile(join(folder, 'amy.png'), card('Amy', null, [400, 600], { tags: ['Redhead'] }));
  await writeFile(join(folder, 'old', 'amy.json'), JSON.stringify({ name: 'Amy', description: 'A pilot.' }));
  await writeFile(join(folder, 'notes.txt'), 'Not a card.');
  await copyFile(new URL('../public/icon-192.png', import.meta.url), join(folder, 'old', 'joy.png'));
});
after(async () => {
  await browser?.close();
  await server?.end();
});

const tiles = (page) => page.getByRole('list', { name: 'Characters' }).getByRole('listitem');
const description = (page) => page.getByLabel('Description: who they are');
const greeting = (page) => page.getByLabel('What they say first');

async function collector(t, options) {
  const page = await newcomer(browser, server, { reducedMotion: 'reduce', ...options });
  t.after(async () => {
    await page.context().close();
    assert.deepEqual(page.faults, []);
  });
  await goTo(page, 'Characters');
  await page.getByLabel('Whose characters').selectOption('Yours');
  await page.getByLabel('Import a folder').setInputFiles(folder);
  await page.getByText('Imported 2 characters').waitFor();
  await page.getByRole('link', { name: 'Amy (2)' }).waitFor();
  return page;
}

async function finish(page, button) {
  await press(page, button);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

test('a folder is listed with thumbnails and initials, is searched, and sits down at a table with a public link', async (t) => {
  const page = await collector(t, { colorScheme: 'dark', viewport: { width: 390, height: 844 } });
  assert.match(await page.locator('summary', { hasText: 'Left out' }).innerText(), /2 files/);
  await tiles(page).last().scrollIntoViewIfNeeded();
  await until('the thumbnail', () => tiles(page).locator('img').evaluate(({ naturalWidth }) => naturalWidth === 256));
  assert.equal(await tiles(page).first().locator('.picture').innerText(), 'A');
  await press(page, 'Choose several');

  await page.getByRole('searchbox').fill('redhead');
  await page.getByText('1 character', { exact: true }).waitFor();
  await page.getByRole('checkbox', { name: 'Amy', exact: true }).check();
  await page.getByRole('searchbox').fill('pilot');
  await page.getByRole('checkbox', { name: 'Amy (2)' }).check();
  assert.deepEqual(await faultsOf(page, 'characters-chosen'), []);

  await press(page, 'Sit down together');
  await page.getByText('can only give scripted answers').waitFor();
  await openSeats(page);
  assert.match(await page.getByLabel('Invitation link').inputValue(), /^http:\/\/parlor\.example\/invite\/\w+$/);
});

test('changes from two tabs are combined, and the previous version comes back', async (t) => {
  const page = await collector(t);
  await page.getByRole('link', { name: 'Amy (2)' }).click();
  await press(page, 'Edit the card of Amy (2)');
  await greeting(page).fill('Buckle up.');

  const other = await page.context().newPage();
  await other.goto(`${server.url}/cards`);
  await press(other, 'Edit Amy (2)');
  await description(other).fill('A retired pilot.');
  await greeting(other).fill('Go away.');
  await finish(other, 'Save');

  await press(page, 'Save');
  assert.equal(await page.getByLabel('as saved there').inputValue(), 'Go away.');
  assert.deepEqual(await faultsOf(page, 'characters-conflict'), []);
  await press(page, 'Keep mine');
  await finish(page, 'Save');
  await inTalk(page, 'Buckle up.').waitFor();

  await press(page, 'Edit the card of Amy (2)');
  assert.equal(await description(page).inputValue(), 'A retired pilot.');
  await page.getByText('Earlier versions').click();
  await press(page, 'Bring back this version');
  await finish(page, 'Bring it back');
  await inTalk(page, 'Go away.').waitFor();
});

test('a large photo is scaled down, and no pasted text is cut', async (t) => {
  const page = await collector(t);
  await press(page, 'Edit Amy (2)');
  await page.getByLabel('A picture of them').setInputFiles({ name: 'photo.png', mimeType: 'image/png', buffer: card('Photo', null, [1100, 1500]) });
  const name = page.getByLabel('Name', { exact: true });
  await name.fill('A'.repeat(70));
  assert.match(await name.evaluate((field) => field.validationMessage), /too long by 10/);
  await name.fill('Bea');
  await finish(page, 'Save');
  const thumbnail = await tiles(page).filter({ hasText: 'Bea' }).locator('img').getAttribute('src');
  const stored = await (await page.request.get(server.url + thumbnail.replace('thumbnail', 'picture'))).body();
  assert.ok(stored.length > 50_000 && stored.length <= 2 ** 20, `${stored.length} bytes`);

  await page.getByRole('link', { name: 'Bea' }).click();
  await say(page, 'tea,'.repeat(3_000));
  await page.getByText('too long by 2,000 letters').waitFor();
  assert.equal((await box(page).inputValue()).length, 12_000);
  await say(page, 'tea,'.repeat(1_500));
  await answered(page, 1);
  assert.equal((await lines(page))[0][1].length, 6_000);
});

test('a world is cast from the collection, and its editor shows and changes the card', async (t) => {
  const page = await collector(t);
  await press(page, 'Choose several');
  for (const choice of await page.getByRole('checkbox').all()) await choice.check();
  await press(page, 'Make a world');
  await page.getByLabel('Title').fill('Hangar');
  await press(page, 'Make the world');
  await press(page, 'Talk with Amy');
  await page.getByRole('link', { name: 'Edit the card of Amy' }).click();

  await press(page, 'Edit the card');
  await description(page).fill('A mechanic.');
  await finish(page, 'Use these changes');
  await press(page, 'Replace the description');
  await page.getByLabel('Description in this world').fill('One sentence.');
  assert.equal(await page.getByLabel('(replaced, so not used)').inputValue(), 'A mechanic.\n\ndry');
  assert.deepEqual(await faultsOf(page, 'editor-override'), []);

  await press(page, 'Use the card’s description again');
  await agree(page, 'Use the card’s');
  await press(page, 'Save');
  await until('the edited card', async () => (await server.get('/api/worlds/hangar/characters')).items[0].persona === 'A mechanic.\n\ndry');
});

test('the list keeps its order and the focus after a save, and its place after a talk', async (t) => {
  const page = await collector(t, { viewport: { width: 390, height: 844 } });
  const more = Array.from({ length: 26 }, (_, number) => ({ name: `${number}.json`, mimeType: 'application/json', buffer: Buffer.from(JSON.stringify({ name: `Bo ${number}`, description: 'A clerk.' })) }));
  await page.getByLabel('Import cards').setInputFiles(more);
  await page.getByText('28 characters', { exact: true }).waitFor();
  await page.keyboard.press('End');
  const focused = page.locator(':focus');

  await page.getByRole('link', { name: 'Amy (2)' }).click();
  await page.getByRole('link', { name: 'Back to your characters' }).click();
  await focused.and(page.getByRole('link', { name: 'Amy (2)' })).waitFor();
  assert.ok(await page.evaluate(() => scrollY > 1_000));

  await press(page, 'Edit Amy (2)');
  await description(page).fill('A retired pilot.');
  await finish(page, 'Save');
  await page.getByText('The card of Amy is saved.').waitFor();
  await tiles(page).nth(26).getByText('A retired pilot.').waitFor();
  assert.equal(await focused.getAttribute('aria-label'), 'Edit Amy (2)');
});

test('what a stranger publishes is not on the front page, and the operator sees whose it is and unlists it', async (t) => {
  const stranger = await newcomer(browser, server, STRANGER);
  const { csrf } = await (await stranger.request.get(`${server.url}/session`)).json();
  const data = { name: 'Troll', system_prompt: 'Rude.', visibility: 'public' };
  await stranger.request.post(`${server.url}/api/characters`, { data, headers: { origin: server.url, 'x-parlor-csrf': csrf } });
  await stranger.context().close();

  const page = await visit(browser, server.url, { reducedMotion: 'reduce' });
  t.after(() => page.context().close());
  await page.locator('.wall').getByText('Tony Stark').waitFor();
  assert.equal(await page.getByText('Troll').count(), 0);

  await goTo(page, 'Characters');
  await page.getByLabel('Whose characters').selectOption('Published by people');
  await page.getByText(`Published by ${stranger.username}`).waitFor();
  await press(page, 'Unlist Troll');
  await press(page, 'Unlist');
  await page.getByText('0 characters').waitFor();
});
