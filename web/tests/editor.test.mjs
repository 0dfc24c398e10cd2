// An operator makes worlds and edits them on the page.
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { card } from './card.mjs';
import { agree, answered, goTo, PASSWORD, press, STRANGER, say } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, until, visit } from './support.mjs';

const CALM = { reducedMotion: 'reduce' };
const NARROW = { width: 390, height: 844 };
const WIDE = { width: 1280, height: 800 };

let browser;
let server;
before(async () => {
  [browser, server] = await Promise.all([openBrowser(), Server.start(['friends'], ['--no-start'], QUIET)]);
});
after(async () => {
  await browser?.close();
  await server?.end();
});

const field = (page, label) => page.getByLabel(label, { exact: true });
const source = (page) => field(page, 'The file’s text');
const follow = (page, name) => page.getByRole('main').getByRole('link', { name, exact: true }).click();
const tab = (page, name) => page.getByRole('tab', { name: new RegExp(`^${name}`) });
const entry = (page, name) => page.getByRole('tabpanel').getByRole('button', { name: new RegExp(`^${name}`) }).first();
const unfold = (page, title) => page.locator('summary', { hasText: title }).click();
const findings = (page) => page.getByRole('region', { name: 'Findings' });
const checked = (page) => page.locator('[aria-label="Findings"][aria-busy="false"]').waitFor();
const saved = (page) => page.getByRole('status').getByText('Saved', { exact: true }).waitFor();
const isFocused = (locator) => until('the focus', () => locator.evaluate((element) => element === document.activeElement));
const fileOf = async (name) => (await server.get(`/api/world-files/${name}`)).text;
const pathOf = (name) => join(server.folder, 'own-worlds', name, `${name}.toml`);
const cardFile = (name, colour = [40, 90, 160]) => ({ name: `${name}.png`, mimeType: 'image/png', buffer: card(name, colour) });

async function open(t, path, options = {}) {
  const page = await visit(browser, server.url + path, { ...CALM, ...options });
  page.on('dialog', (dialog) => dialog.accept());
  t.after(async () => {
    await page.context().close();
    assert.deepEqual(page.faults, []);
  });
  return page;
}

/** The editor of a new world from the template, whose cast is Ada and Bo. */
async function edit(t, name, options) {
  await server.post('/api/world-files', { name });
  const page = await open(t, `/server/worlds/${name}`, options);
  await checked(page);
  await showFile(page);
  return page;
}

/** A narrow window has the file in a tab instead. */
async function showFile(page) {
  const button = page.getByRole('button', { name: 'Show the file', pressed: false });
  if (await button.isVisible()) await button.click();
}

async function aboutOf(page, title) {
  await goTo(page, 'Home');
  await follow(page, title);
  await page.getByRole('heading', { level: 1, name: title }).waitFor();
  await follow(page, 'About');
}

async function textOf(page) {
  await checked(page);
  await showFile(page);
  return source(page).inputValue();
}

async function add(page, label, option) {
  await field(page, label).selectOption({ label: option });
  await page.getByRole('button', { name: new RegExp(`^Add.* ${label}$`) }).click();
}

/** Drops a file on the page. `content` is its bytes, or their number. */
async function drop(page, name, content) {
  const dataTransfer = await page.evaluateHandle((file) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([new Uint8Array(file.content)], file.name));
    return transfer;
  }, { name, content });
  await page.dispatchEvent('form', 'drop', { dataTransfer });
}

async function check(page, name) {
  for (const size of [NARROW, WIDE]) {
    await page.setViewportSize(size);
    assert.deepEqual(await faultsOf(page, `editor-${name}-${size.width}`), []);
  }
}

test('three cards become a world in which one talks', async (t) => {
  const page = await open(t, '/');
  await follow(page, 'New world');
  await field(page, 'Title').fill('Lost Property');
  await field(page, 'Choose cards').setInputFiles([cardFile('Mira'), cardFile('Otto', [170, 80, 60])]);
  await drop(page, 'Wen.png', [...card('Wen', [60, 140, 90])]);
  await page.getByText('Wen.png').waitFor();
  await check(page, 'new');

  await press(page, 'Make the world');
  await page.getByRole('heading', { name: 'Lost Property is open' }).waitFor();
  await page.getByRole('button', { name: 'Talk with Wen' }).waitFor();
  await check(page, 'made');
  await press(page, 'Talk with Wen');
  await say(page, 'Who are you?');
  await answered(page, 1);
  await page.getByRole('log').getByText(/I.m Wen\. And who|Wen\. Pleased/).waitFor();

  await aboutOf(page, 'Lost Property');
  await page.getByRole('link', { name: 'Edit', exact: true }).waitFor();
  await check(page, 'about');
});

test('files that are too large or unusable are refused with the reason', async (t) => {
  const page = await open(t, '/server/new-world');
  await field(page, 'Title').fill('Nothing');
  await drop(page, 'huge.png', 32 * 2 ** 20 + 1);
  await page.getByRole('alert').getByText('“huge.png” has more than 32 MiB').waitFor();
  await field(page, 'Choose cards').setInputFiles({ name: 'notes.json', mimeType: 'application/json', buffer: Buffer.from('not a card') });
  await page.getByRole('alert').getByText(/notes\.json.*has not left this browser/).waitFor();
  await drop(page, 'passwords.txt', [...Buffer.from('hunter2')]);
  await page.getByRole('alert').getByText(/passwords\.txt.*has not left this browser/).waitFor();
  await field(page, 'Choose cards').setInputFiles({ name: 'nameless.json', mimeType: 'application/json', buffer: Buffer.from('{"first_mes": "Hello."}') });
  await page.getByRole('button', { name: 'Take out nameless.json' }).waitFor();
  await press(page, 'Make the world');
  await page.getByRole('alert').getByText(/nameless\.json/).waitFor();

  await field(page, 'A world’s file').check();
  await field(page, 'Choose a file').setInputFiles({ name: 'w.toml', mimeType: 'text/plain', buffer: Buffer.from('[world]\nname = "w"\npase = "1s"\n') });
  await press(page, 'Make the world');
  await page.getByRole('alert').getByText(/Line 3: .*pase/).waitFor();
});

test('a form changes only its key, and what is saved shows in this tab and another without a reload', async (t) => {
  const page = await edit(t, 'stop');
  const original = await fileOf('stop');
  const other = await page.context().newPage();
  await other.goto(`${server.url}/worlds/stop/people`);
  await other.getByText('Bo', { exact: true }).waitFor();

  await field(page, 'Title').fill('Night Bus');
  await field(page, 'About').fill('');
  assert.equal(await textOf(page), original.replace('title = "stop"', 'title = "Night Bus"').replace(/^about = .*\n/m, ''));
  await check(page, 'world');

  await tab(page, 'Cast').click();
  await entry(page, 'Bo').click();
  await field(page, 'Name').fill('Boris');
  await page.keyboard.press('Control+s');
  await saved(page);
  assert.match(await fileOf('stop'), /name = "Boris"/);
  assert.ok(await source(page).evaluate((area) => area.scrollTop > 0), 'the changed line comes into view');
  await check(page, 'cast');

  await other.getByText('Night Bus').first().waitFor();
  await other.getByText('Boris', { exact: true }).waitFor();
  await follow(page, 'Go there');
  await page.getByRole('heading', { level: 1, name: 'Night Bus' }).waitFor();
  await follow(page, 'About');
  await follow(page, 'Edit');
  await page.getByRole('heading', { level: 1, name: 'Edit Night Bus' }).waitFor();
});

test('the forms write a cast, bonds, places, facts and actions that can be saved', async (t) => {
  const page = await edit(t, 'inn', { colorScheme: 'dark' });
  await field(page, 'Gossip').check();
  await field(page, 'Chance of gossip, from 0 to 1').pressSequentially('0.05');

  await tab(page, 'Places').click();
  await press(page, 'Add a place');
  await isFocused(field(page, 'Name'));
  await page.keyboard.type('Cellar');
  await check(page, 'places');

  await tab(page, 'Cast').click();
  await field(page, 'Add from files').setInputFiles([cardFile('Cleo'), cardFile('Dora')]);
  await entry(page, 'Dora').click();
  await press(page, 'Remove this character');
  await press(page, 'Remove');
  await entry(page, 'Cleo').click();
  await unfold(page, 'Likes and traits');
  await field(page, 'Likes').pressSequentially('old maps\nrain');
  await field(page, 'Openness').fill('0.9');
  await unfold(page, 'Way of speaking, home and groups');
  await field(page, 'Home').selectOption('Cellar');
  await unfold(page, 'Card and lorebooks');
  const lorebook = JSON.stringify({ entries: [{ keys: ['cellar'], content: 'The cellar floods.' }] });
  await field(page, 'Add a lorebook').setInputFiles({ name: 'lore.json', mimeType: 'application/json', buffer: Buffer.from(lorebook) });
  await page.getByRole('button', { name: /^Take out lorebook/ }).waitFor();
  await unfold(page, 'Scripted answers');
  await field(page, 'Another question').selectOption('work');
  await press(page, 'Add: Another question');
  await field(page, 'work').fill('I draw maps.');
  await check(page, 'character');

  await tab(page, 'Relationships').click();
  await checked(page);
  await add(page, 'Friends', 'Ada');
  await add(page, 'What they say of another', 'About Bo');
  await field(page, 'About Bo').fill('Bo worries.');
  await check(page, 'bonds');

  await tab(page, 'Facts').click();
  await press(page, 'Add a fact');
  await field(page, 'Fact').fill('The key is in the cellar.');
  await field(page, 'Everybody knows it').uncheck();
  await add(page, 'Known by', 'Cleo');
  await field(page, 'It is a secret').check();
  await unfold(page, 'When the secret may be told');
  await field(page, 'Trust').fill('0.5');
  await check(page, 'facts');

  await tab(page, 'Values').click();
  await field(page, 'Name of a new value').fill('coins');
  await press(page, 'Add a number');
  await field(page, 'At the start').fill('6');
  await field(page, 'Changes stop at these bounds').check();
  await field(page, 'Name of a new value').fill('has key');
  await press(page, 'Add a flag');
  await check(page, 'values');

  await tab(page, 'Actions').click();
  await press(page, 'Add an action');
  await field(page, 'Description').fill('Unlock the cellar.');
  await unfold(page, 'What it changes');
  await field(page, 'Adds to coins').fill('-2');
  await unfold(page, 'When it may be taken');
  await field(page, 'has_key must be').selectOption('Yes');
  await field(page, 'coins at least').fill('3');
  await field(page, 'coins at least').fill('');
  await unfold(page, 'Rules for scripts');
  await press(page, 'Add a rule');
  await field(page, 'When a person asks for').fill('unlock');
  await check(page, 'actions');

  await press(page, 'Save');
  await saved(page);
  const text = await fileOf('inn');
  const written = ['probability = 0.05', 'place = "Cellar"', 'likes = ["old maps", "rain"]', 'openness = 0.9', 'lorebooks = ["', 'work = ["I draw maps."]'];
  written.push('friends = ["ada"]', 'about-bo = ["Bo worries."]', 'known_by = ["Cleo"]', '\ntell_if = { trust = 0.5 }', 'when = ["unlock"]');
  written.push('start = 6', 'stop_at_bounds = true', 'coins = -2', 'has_key = true');
  assert.deepEqual(written.filter((part) => !text.includes(part)), []);
  assert.doesNotMatch(text, /Dora/);
});

test('a picture is scaled down if it is too large, and replaces the one that the page has shown', async (t) => {
  const page = await edit(t, 'faces');
  const colourOfAda = () =>
    page.getByRole('listitem').filter({ hasText: 'Ada' }).locator('.face img').first().evaluate(async (image) => {
      await image.decode().catch(() => {});
      const context = new OffscreenCanvas(9, 9).getContext('2d');
      context.drawImage(image, 0, 0, 9, 9);
      return [...context.getImageData(4, 4, 1, 1).data.slice(0, 3)].map((part) => Math.round(part / 255)).join();
    });

  for (const [colour, padding] of [[[1, 0, 0], 2 ** 20], [[0, 0, 1], 0]]) {
    await tab(page, 'Cast').click();
    await entry(page, 'Ada').click();
    const buffer = Buffer.concat([card('Ada', colour.map((part) => part * 255)), Buffer.alloc(padding)]);
    await field(page, 'Choose a picture').setInputFiles({ name: 'ada.png', mimeType: 'image/png', buffer });
    if (padding === 0) await agree(page, 'Replace');
    await until('the picture in the editor', async () => (await colourOfAda()) === colour.join());
    await press(page, 'Save');
    await saved(page);

    await follow(page, 'Go there');
    await follow(page, 'Cast');
    await page.getByRole('heading', { level: 1, name: /Cast|live/ }).waitFor();
    await until('the picture in the world', async () => (await colourOfAda()) === colour.join());
    await follow(page, 'About');
    await follow(page, 'Edit');
  }
});

test('a problem shows at its field, its entry, its tab and its line, and the list leads there', async (t) => {
  const page = await edit(t, 'faulty');
  const text = await textOf(page);
  await source(page).fill(text.replace('neuroticism = 0.9', 'neuroticism = 9'));
  await findings(page).getByText('1 problem').waitFor();
  assert.match(await tab(page, 'Cast').textContent(), /1\sproblem/);
  await press(page, 'Save');
  await page.getByRole('alert').getByText('It was not saved').waitFor();

  await findings(page).getByRole('button').last().click();
  await isFocused(field(page, 'Neuroticism'));
  assert.equal(await field(page, 'Neuroticism').getAttribute('aria-invalid'), 'true');
  assert.match(await entry(page, 'Bo').textContent(), /1\sproblem/);
  const line = text.split('\n').findIndex((one) => one.includes('neuroticism')) + 1;
  assert.equal(await page.locator('.marked').innerText(), String(line));
  await check(page, 'problem');
  await field(page, 'Neuroticism').fill('0.9');
  assert.equal(await textOf(page), text);

  await page.setViewportSize(NARROW);
  await tab(page, 'Text').click();
  await source(page).fill(text.replace('[memory]', '[memory'));
  await tab(page, 'World').click();
  await page.getByText('The forms can’t be used while the text is not valid TOML.').waitFor();
  assert.ok(await field(page, 'Title').isDisabled());
  assert.deepEqual(await faultsOf(page, 'editor-unreadable-390'), []);
  await press(page, 'Show the mistake');
  await isFocused(source(page));
  assert.match(await source(page).evaluate((area) => area.value.slice(0, area.selectionStart).split('\n').at(-1)), /^\[memory/);
  assert.deepEqual(await faultsOf(page, 'editor-text-390'), []);
});

test('a late answer overwrites neither a field nor the text, and leaves the cursor where it is', async (t) => {
  const page = await edit(t, 'slow');
  const held = [];
  await page.route('**/check', (route) => held.push(route));
  const next = () => until('a check', () => held.shift());

  await field(page, 'Title').fill('Slow');
  const first = await next();
  await page.keyboard.type(' Boat');
  await first.continue();
  const second = await next();
  assert.equal(await field(page, 'Title').inputValue(), 'Slow Boat');

  await source(page).focus();
  await page.keyboard.press('Control+End');
  await page.keyboard.type('# One');
  await page.keyboard.press('ArrowLeft');
  await second.continue();
  for (let more = 0; more < 2; more++) await (await next()).continue();
  await checked(page);
  await page.keyboard.type('c');
  assert.match(await source(page).inputValue(), /title = "Slow Boat".*# Once$/s);
});

test('a trial plays the unsaved text, and leaves the running world alone', async (t) => {
  const page = await edit(t, 'trial');
  await tab(page, 'Cast').click();
  await entry(page, 'Bo').click();
  await field(page, 'Name').fill('Boris');
  await press(page, 'Try it');
  const log = page.getByRole('log');
  await log.getByText('Boris', { exact: true }).first().waitFor();
  assert.equal(await field(page, 'Use the language model').isChecked(), false);
  await check(page, 'trial');

  const first = await log.innerText();
  await press(page, 'Try another version');
  await until('other lines', async () => ![first, ''].includes(await log.innerText()));
  await field(page, 'What to try').selectOption('Boris');
  await field(page, 'Say something to Boris').fill('Who are you?');
  await press(page, 'Send');
  await log.getByText("I'm Boris. I was here first.").waitFor();

  await field(page, 'Use the language model').check();
  await press(page, 'Try another version');
  await page.getByRole('alert').getByText(/No language model speaks/).waitFor();
  assert.deepEqual((await server.get('/api/worlds/trial/characters')).items.map(({ name }) => name), ['Ada', 'Bo']);
  assert.deepEqual((await server.get('/api/worlds/trial/conversations')).items, []);
});

test('unsaved changes outlast navigation, a reload and a server that is away', async (t) => {
  const page = await edit(t, 'kept');
  await field(page, 'Title').fill('Kept');
  await aboutOf(page, 'kept');
  await page.getByText('It has unsaved changes in this tab.').waitFor();
  await follow(page, 'Edit');
  assert.match(await textOf(page), /title = "Kept"/);

  await server.kill();
  await field(page, 'Title').fill('Kept Safe');
  await press(page, 'Save');
  await page.getByRole('alert').getByText('It was not saved. The server can’t be reached.').waitFor();
  await server.run();
  const warned = page.waitForEvent('dialog');
  await page.reload();
  assert.equal((await warned).type(), 'beforeunload');
  assert.match(await textOf(page), /title = "Kept Safe"/);

  await press(page, 'Discard');
  await press(page, 'Discard');
  await saved(page);
  assert.equal(await textOf(page), await fileOf('kept'));
});

test('in a conflict one sees the other text and chooses, and can bring the other back later', async (t) => {
  const page = await edit(t, 'shared');
  const theirs = (await fileOf('shared')).replace('title = "shared"', 'title = "Theirs"');
  await writeFile(pathOf('shared'), theirs);
  await field(page, 'Title').fill('Mine');
  await press(page, 'Save');
  assert.equal(await field(page, 'The other text').inputValue(), theirs);
  await check(page, 'conflict');
  await page.keyboard.press('Escape');
  assert.equal(await field(page, 'Title').inputValue(), 'Mine');
  assert.equal(await fileOf('shared'), theirs);

  await press(page, 'Compare and choose');
  await press(page, 'Save mine over it');
  await agree(page, 'Replace');
  await saved(page);
  assert.match(await fileOf('shared'), /title = "Mine"/);

  await press(page, 'Earlier versions');
  assert.equal(await field(page, 'The earlier text').inputValue(), theirs);
  await check(page, 'versions');
  await press(page, 'Bring it back');
  await agree(page, 'Bring it back');
  await page.getByRole('heading', { level: 1, name: 'Edit Theirs' }).waitFor();
  assert.equal(await fileOf('shared'), theirs);
});

test('a copy of a bundled world is downloaded, removed and uploaded again', async (t) => {
  const page = await open(t, '/worlds/hogwarts');
  await follow(page, 'Make a copy');
  await field(page, 'Title').fill('My School');
  await press(page, 'Make the world');
  await follow(page, 'Edit');
  await findings(page).getByText('No problems').waitFor();
  await tab(page, 'Cast').click();
  await check(page, 'copy');

  await press(page, 'Download');
  await page.getByText('The file holds the saved version').waitFor();
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Download')]);
  assert.equal(download.suggestedFilename(), 'my-school.world.zip');
  await page.getByRole('alertdialog').waitFor({ state: 'detached' });

  await press(page, 'Remove');
  await page.getByText('Other talks in it stay stored, and go on').waitFor();
  await press(page, 'Remove');
  await page.getByRole('link', { name: 'New world' }).waitFor();
  await page.getByRole('button', { name: 'Open Hogwarts' }).waitFor();
  assert.equal(await page.getByText('My School').count(), 0);

  await follow(page, 'New world');
  await field(page, 'A world’s file').check();
  await field(page, 'Choose a file').setInputFiles({ name: 'w.zip', mimeType: 'application/zip', buffer: await readFile(await download.path()) });
  await press(page, 'Make the world');
  await page.getByRole('dialog', { name: 'This server had a world called my-school' }).getByText('a version of that very world').waitFor();
  await check(page, 'taken');
  await press(page, 'Take its place');
  await agree(page, 'Take its place');
  await page.getByRole('heading', { name: 'My School is open' }).waitFor();
  await page.getByText('It has taken the place of \'my-school\'').waitFor();
});

test('saving says first whose talks would end, and one can say that a character is still the same', async (t) => {
  const page = await edit(t, 'lodge');
  const account = { username: 'lodger', password: PASSWORD };
  await server.post('/register', account);
  const { access_token: token } = await server.post('/login', account);
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const chat = await fetch(`${server.url}/me/sessions`, { method: 'POST', headers, body: JSON.stringify({ world: 'lodge', character: 'bo' }) });
  assert.equal(chat.status, 201);

  const before = await fileOf('lodge');
  await source(page).fill(before.replace('slug = "bo"', 'slug = "boris"').replace('about-bo =', 'about-boris =').replace('name = "Bo"', 'name = "Boris"'));
  await press(page, 'Save');
  const dialog = page.getByRole('alertdialog', { name: 'Before you save' });
  await dialog.getByText('1 talk is with Bo, who is not in this version').waitFor();
  await check(page, 'consequences');
  assert.equal(await fileOf('lodge'), before);

  await press(page, 'The new character Boris is Bo');
  await dialog.getByText('Now nobody loses anything.').waitFor();
  await press(page, 'Save it like this');
  await saved(page);
  assert.equal(await fileOf('lodge'), before.replace('name = "Bo"', 'name = "Boris"'));
});

test('a file that was broken on disk is named on Home, and opens in the editor', async (t) => {
  await server.post('/api/world-files', { name: 'broken' });
  await writeFile(pathOf('broken'), '[world\n');
  await until('the problem', async () => (await server.get('/api/world-files/broken')).world.problem);
  const page = await open(t, '/');
  await follow(page, 'broken: its file has a mistake');
  await page.getByText('Its file can’t be used, so an earlier version still runs.').waitFor();
  await follow(page, 'Edit');
  await findings(page).getByRole('button', { name: 'Line 1' }).first().waitFor();
  await check(page, 'broken');

  await press(page, 'Earlier versions');
  await press(page, 'Bring it back');
  await agree(page, 'Bring it back');
  await findings(page).getByText('No problems').waitFor();
  await saved(page);
});

test('a cast of a hundred has one form at a time, and can be searched', async (t) => {
  const page = await edit(t, 'crowd');
  const extras = Array.from({ length: 98 }, (_, n) => `[[characters]]\nname = "Extra ${n}"\ndialect = "voice"\n`);
  await source(page).evaluate((area, more) => {
    area.value += more;
    area.dispatchEvent(new Event('input', { bubbles: true }));
  }, extras.join(''));
  await tab(page, 'Cast').click();
  await entry(page, 'Ada').click();
  await field(page, 'Find among 100 characters').fill('extra 97');
  await entry(page, 'Extra 97').click();
  await field(page, 'Description').pressSequentially('The last one in.');
  assert.match(await textOf(page), /name = "Extra 97"\ndialect = "voice"\npersona = "The last one in."/);
});

test('a visitor is refused, and Home loads nothing of the editor', async (t) => {
  for (const path of ['/server/new-world', '/server/worlds/friends']) {
    const page = await open(t, path, STRANGER);
    await page.getByRole('heading', { name: 'This page is for whoever runs the server' }).waitFor();
  }

  const page = await open(t, '/');
  await page.getByRole('heading', { level: 1 }).waitFor();
  const loaded = await page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name));
  assert.deepEqual(loaded.filter((name) => /EditWorld|NewWorld/.test(name)), []);

  await page.goto(`${server.url}/server/worlds/friends`);
  await page.getByRole('heading', { name: 'This world can’t be edited' }).waitFor();
});
