// Moving in from SillyTavern: one folder brings everything, and nothing else leaves the browser.
import assert from 'node:assert/strict';
import { cp, mkdir, readdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { card } from './card.mjs';
import { box, goTo, lines, newcomer, press } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, until } from './support.mjs';

const SECRET = 'kept-in-the-browser';

const message = (name, mes) => ({ name, is_user: name === 'Vex', mes, original_avatar: `${name}.png`, send_date: '2021-03-04T10:00:00Z' });
const chat = (...messages) => [{ chat_metadata: {} }, ...messages].map((row) => JSON.stringify(row)).join('\n');

const FILES = {
  'package.json': { name: SECRET },
  'data/default-user/secrets.json': { api_key_openai: SECRET },
  'data/default-user/settings.json': {
    proxy_password: SECRET,
    user_avatar: 'vex.png',
    power_user: { personas: { 'baker.png': 'Vex', 'vex.png': 'Vex' }, persona_descriptions: { 'vex.png': { description: 'A smuggler.' } } },
  },
  'data/default-user/User Avatars/vex.png': card('Picture', [10, 90, 200]),
  'data/default-user/context/Blank.json': { name: SECRET },
  'data/default-user/context/Default.json': { name: SECRET },
  'data/default-user/characters/Amy.png': card('Amy', [200, 60, 60], undefined, { extensions: { world: 'Côte' } }),
  'data/default-user/characters/Bram.png': card('Bram', [60, 200, 60]),
  'data/default-user/worlds/Côte.json': { entries: { 0: { key: ['cove'], content: 'The cove floods.' } } },
  'data/default-user/worlds/Unused.json': { entries: { 0: { key: ['moon'], content: SECRET } } },
  'data/default-user/chats/Amy/The wedding.jsonl': chat({ ...message('Vex', 'I do.'), force_avatar: 'User Avatars/vex.png' }, message('Amy', 'So do I.')),
  'data/default-user/chats/Amy/Torn.jsonl': '{"chat_metadata":{}}\n{"name":"Amy","me',
  'data/default-user/chats/Gone/Orphan.jsonl': chat(message('Vex', SECRET)),
  'data/default-user/groups/1.json': { id: '1', name: 'Harbour crew', members: ['Amy.png', 'Bram.png'], chat_id: 'first', chats: ['first'] },
  'data/default-user/group chats/first.jsonl': chat(message('Vex', 'To the boat.'), message('Bram', 'Aye.')),
};

let server;
let browser;
let folder;
before(async () => {
  [server, browser] = await Promise.all([Server.start(['companions'], [], QUIET), openBrowser()]);
  folder = join(server.folder, 'SillyTavern');
  for (const [path, content] of Object.entries(FILES)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content));
  }
});
after(async () => {
  await browser?.close();
  await server?.end();
});

/** Records the bodies that the page sends, because the browser doesn't report those that come from files. */
function recordBodies() {
  const send = window.fetch;
  window.sent = [];
  window.fetch = async (request, ...rest) => {
    if (request instanceof Request) window.sent.push(await request.clone().text());
    return send(request, ...rest);
  };
}

test('a folder brings cards, lorebooks, chats and personas once, and a phone writes paragraphs in them', async () => {
  const page = await newcomer(browser, server, { reducedMotion: 'reduce', viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });
  const read = (path) => page.evaluate(async (path) => (await fetch(path)).json(), path);
  await page.addInitScript(recordBodies);
  await page.goto(`${server.url}/cards`);

  await page.getByLabel('Import a folder').setInputFiles(folder);
  await page.getByText('Found 2 characters, 3 chats, 1 group chat and 2 personas.').waitFor();
  assert.deepEqual(await faultsOf(page), []);
  await press(page, 'Import');
  await page.getByText('Imported 2 characters, 1 chat, 1 group chat and 2 personas.').waitFor();
  const failures = await page.getByRole('list', { name: 'Not imported' }).innerText();
  assert.match(failures, /damaged.*Torn\.jsonl/s);
  assert.match(failures, /not in the folder.*Orphan\.jsonl/s);
  assert.match(await page.locator('summary', { hasText: 'Left out' }).innerText(), /4 files/);

  const sent = (await page.evaluate(() => window.sent)).join();
  assert.match(sent, /The cove floods/);
  assert.doesNotMatch(sent, new RegExp(SECRET));
  const persona = (await read('/me/personas')).items.find(({ description }) => description === 'A smuggler.');
  assert.ok(persona.is_default && persona.picture);
  const [wedding] = (await read('/me/sessions')).items;
  assert.equal(wedding.persona, persona.id);
  assert.equal((await read(`/api/characters/id/${wedding.character_id}/text`)).lore[0].content, 'The cove floods.');

  await page.getByLabel('Import a folder').setInputFiles(join(folder, 'data', 'default-user'));
  await press(page, 'Import');
  await page.getByText('Nothing new was imported.').waitFor();

  await page.goto(`${server.url}/you`);
  await page.getByLabel('Author’s note for all your stories').fill('Answer in rhyme.');
  await press(page, 'Save the note');
  await until('the note to be stored', async () => (await read('/me')).defaultNote === 'Answer in rhyme.');

  await goTo(page, 'Talks');
  await page.getByRole('link', { name: 'Harbour crew' }).waitFor();
  await page.getByRole('link', { name: 'The wedding' }).click();
  await box(page).fill('*I step aboard.*');
  await page.keyboard.press('Enter');
  await page.keyboard.type('Cast off.');
  assert.equal(await box(page).inputValue(), '*I step aboard.*\nCast off.');
  await press(page, 'Say it');
  await until('an answer', async () => (await lines(page)).length === 4);
  await page.context().close();
});

/** Drops these files and folders, as if they were selected together in a file manager. */
async function drop(page, files) {
  const session = await page.context().newCDPSession(page);
  for (const type of ['dragEnter', 'dragOver', 'drop']) {
    await session.send('Input.dispatchDragEvent', { type, x: 300, y: 300, data: { items: [], files, dragOperationsMask: 1 } });
  }
}

test('the contents of a user’s folder arrive like the folder, and no selection of them sends settings or presets', async () => {
  const page = await newcomer(browser, server);
  await page.addInitScript(recordBodies);
  await page.goto(`${server.url}/cards`);
  await page.getByLabel('Import cards').waitFor({ state: 'attached' });
  const user = join(server.folder, 'selected');
  await cp(join(folder, 'data', 'default-user'), user, { recursive: true });
  await mkdir(join(user, 'backups'));
  await writeFile(join(user, 'backups', 'settings_1.json'), JSON.stringify(FILES['data/default-user/settings.json']));
  await writeFile(join(user, 'Preset.json'), JSON.stringify({ name: 'Mine', description: 'Fast.', proxy_password: SECRET }));

  await drop(page, ['backups', 'context', 'secrets.json', 'Preset.json'].map((name) => join(user, name)));
  await page.getByText('Nothing new was imported.').waitFor();
  await drop(page, (await readdir(user)).map((name) => join(user, name)));
  await press(page, 'Import');
  await page.getByText('Imported 2 characters, 1 chat, 1 group chat and 2 personas.').waitFor();

  assert.doesNotMatch((await page.evaluate(() => window.sent)).join(), new RegExp(SECRET));
  await page.context().close();
});
