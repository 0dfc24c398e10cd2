// What people bring from other programs: whole cards, personas and chats, and a look at the prompt.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { card } from './card.mjs';
import { answered, doWithLast, fromMenu, goTo, inTalk, lines, newcomer, openSeats, press, say, setTable, sitDown } from './guest.mjs';
import { faultsOf, openBrowser, Server, until } from './support.mjs';

const SIZES = [
  { width: 390, height: 844 },
  { width: 1280, height: 800 },
];

/** What the stub, which acts as Ollama, was asked. */
const prompts = [];
/** Its next answers, if a test needs particular words. */
const replies = [];
const provider = createServer(async (request, response) => {
  if (request.url !== '/api/chat') return response.writeHead(404).end('{}');
  prompts.push(JSON.stringify((await json(request)).messages));
  const answer = { message: { content: replies.shift() ?? `That is answer ${prompts.length}.` }, done: true, done_reason: 'stop' };
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(answer));
});

let server;
let browser;
before(async () => {
  await once(provider.listen(0, '127.0.0.1'), 'listening');
  server = await Server.start(['companions'], ['--llm', `ollama:pebble@http://127.0.0.1:${provider.address().port}`]);
  browser = await openBrowser();
});
after(async () => {
  await browser?.close();
  await server?.end();
  provider.closeAllConnections();
  provider.close();
});

const file = (name, ...rows) => ({ name, mimeType: 'application/json', buffer: Buffer.from(rows.map((row) => JSON.stringify(row)).join('\n')) });
const picture = (name) => ({ name: `${name}.png`, mimeType: 'image/png', buffer: card(name, [120, 160, 90]) });
const unfold = (sheet, title) => sheet.locator('summary').filter({ hasText: title }).first().click();

const ORLA = file('orla.json', {
  spec: 'chara_card_v2',
  data: { name: 'Orla', description: 'An innkeeper.\r\nShe likes {{user}}.', first_mes: 'You’re late, {{user}}.', extensions: { odd: 1, parlor: { likes: ['salt, coarse'] } } },
});
const CHAT = file(
  'chat.jsonl',
  { user_name: 'Ann', character_name: 'Tony Stark', chat_metadata: {} },
  { name: 'Tony Stark', is_user: false, send_date: 'June 5, 2024 3:12pm', mes: 'Welcome back.' },
  { name: 'Ann', is_user: true, send_date: 'June 5, 2024 3:13pm', mes: 'My boat is called Marzipan.' },
);
const GROUP = file(
  'group.jsonl',
  { name: 'Tony Stark', original_avatar: 'Tony.png', is_system: true, mes: 'The code is Quince.' },
  { name: 'Ines Okafor', original_avatar: 'Ines.png', mes: 'The ferry is late.' },
);

async function checkAtAllSizes(page, name) {
  for (const size of SIZES) {
    await page.setViewportSize(size);
    assert.deepEqual(await faultsOf(page, `${name}-${size.width}`), []);
  }
}

async function downloaded(page, name) {
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name }).click()]);
  return readFile(await download.path(), 'utf8');
}

async function end(page) {
  assert.deepEqual(page.faults, []);
  await page.context().close();
}

test('several cards are imported at once, and the editor changes only what is typed', async () => {
  const page = await newcomer(browser, server);
  const sheet = page.getByRole('dialog');
  await goTo(page, 'Characters');
  await page.getByLabel('Import cards').setInputFiles([ORLA, CHAT, picture('Ada')]);
  await page.getByText('Imported 2 characters').waitFor();
  await page.getByText('a chat of SillyTavern').waitFor();
  await checkAtAllSizes(page, 'several-cards');
  await press(page, 'Done');

  const edit = async (name) => {
    await press(page, `Edit ${name}`);
    await until('the card’s text', async () => (await sheet.getByLabel('What they say first').inputValue()) === 'You’re late, {{user}}.');
  };
  const save = async () => {
    await press(page, 'Save');
    await sheet.waitFor({ state: 'detached' });
  };
  await edit('Orla');
  const before = await downloaded(page, 'Download as JSON');
  await unfold(sheet, 'Personality');
  await save();

  await edit('Orla');
  assert.equal(await downloaded(page, 'Download as JSON'), before);
  await sheet.getByLabel('Name', { exact: true }).fill('Maeve');
  await unfold(sheet, 'Other greetings');
  await press(page, 'Add other greeting');
  await sheet.getByLabel('Other greeting 1').fill('Come in, {{user}}.');
  await unfold(sheet, 'Lorebook');
  await sheet.getByLabel('Attach a lorebook').setInputFiles(file('lore.json', { entries: { 0: { key: ['gull'], content: 'Gulls steal.', comment: 'Birds' } } }));
  await sheet.getByText('Added from lore.json: 1 entry.').waitFor();
  await press(page, 'Add an entry');
  await sheet.getByLabel(/^Keys, sep/).pressSequentially('lamp, old light');
  await sheet.getByLabel('Probability').fill('40');
  await sheet.getByLabel('What the model is told').fill('The lamp is lit.');
  await checkAtAllSizes(page, 'card-editor');
  await save();

  await edit('Maeve');
  const { data } = JSON.parse(await downloaded(page, 'Download as JSON'));
  const { character_book, ...rest } = data;
  assert.deepEqual(rest, { ...JSON.parse(before).data, name: 'Maeve', alternate_greetings: ['Come in, {{user}}.'] });
  assert.deepEqual(character_book.entries.map(({ keys }) => keys), [['gull'], ['lamp', 'old light']]);
  assert.equal(character_book.entries[1].extensions.probability, 40);
  await unfold(sheet, 'Lorebook');
  await sheet.getByLabel('Find an entry').fill('steal');
  await sheet.getByText('1 entry found').waitFor();
  await end(page);
});

test('somebody talks as a persona, and finds it in the prompt behind the answer', async () => {
  const page = await newcomer(browser, server);
  const sheet = page.getByRole('dialog');
  await sitDown(page);
  await page.setViewportSize(SIZES[0]);
  await fromMenu(page, 'Choose a persona');
  await sheet.getByLabel('Your name as this persona').fill('Captain Vex');
  await sheet.getByLabel('Who you are', { exact: true }).fill('A <b>smuggler</b>.');
  await sheet.getByLabel('A picture').setInputFiles(picture('vex'));
  await checkAtAllSizes(page, 'persona-form');
  await press(page, 'Create persona');
  await page.getByRole('button', { name: 'Your persona here: Captain Vex' }).locator('img').waitFor();
  await checkAtAllSizes(page, 'persona-in-menu');
  await say(page, 'Good evening.');
  await answered(page, 1);
  assert.match(prompts.at(-1), /About Captain Vex/);
  await checkAtAllSizes(page, 'persona-talk');

  await doWithLast(page, 'Show the prompt');
  await sheet.getByText('built just now').waitFor();
  await unfold(sheet, 'Persona');
  await sheet.getByText('smuggler').waitFor();
  await checkAtAllSizes(page, 'prompt');
  await press(page, 'Close');

  await fromMenu(page, 'Your persona here: Captain Vex');
  await checkAtAllSizes(page, 'persona-choice');
  await press(page, 'Yourself');
  await page.locator('li.line.own').getByText('You as Captain Vex').waitFor();
  await goTo(page, 'You');
  await page.getByRole('button', { name: 'Delete the persona Captain Vex' }).scrollIntoViewIfNeeded();
  await checkAtAllSizes(page, 'personas');
  await press(page, 'Delete the persona Captain Vex');
  await press(page, 'Delete');
  await page.getByText('Captain Vex').first().waitFor({ state: 'detached' });
  await end(page);
});

test('an edit marks the answers that repeat its words, points to those out of view, and they can be restored', async () => {
  const page = await newcomer(browser, server, { viewport: SIZES[0] });
  const lineWith = (hasText) => page.locator('li.line', { hasText });
  await sitDown(page);
  replies.push('Marzipan is a fine name.', 'Calm.\n\n'.repeat(30), 'Take Marzipan out tomorrow.');
  for (const [at, text] of ['My boat is called Marzipan.', 'How is the sea?', 'What now?'].entries()) {
    await say(page, text);
    await answered(page, at + 1);
  }

  await lineWith('My boat').getByRole('button', { name: 'More' }).click();
  await press(page, 'Edit');
  await page.getByLabel('The words of this line').fill('My boat is called Puffin.');
  await press(page, 'Save changes');
  await lineWith('a fine name').getByText('Tony Stark no longer sees this line').scrollIntoViewIfNeeded();
  await page.getByText('1 answer elsewhere').waitFor();
  await checkAtAllSizes(page, 'withheld');
  await press(page, 'Show it');
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await lineWith('out tomorrow').getByText('no longer sees').waitFor({ state: 'detached' });
  await say(page, 'Thank you.');
  await answered(page, 4);
  assert.match(prompts.at(-1), /out tomorrow/);
  assert.doesNotMatch(prompts.at(-1), /a fine name/);

  await press(page, 'Memory and check-ins');
  await page.locator('li.entry', { hasText: 'Puffin' }).getByRole('button', { name: 'Forget' }).click();
  await press(page, 'Forget it');
  await lineWith('Puffin').getByText('in their memory').waitFor();
  await end(page);
});

test('the length of answers and the date are stored, and the model is told the date', async () => {
  const page = await newcomer(browser, server);
  await sitDown(page);
  await press(page, 'This talk: title, note and more');
  await page.getByLabel('Length of answers').selectOption('Long');
  await page.getByLabel('Date in the story').selectOption('A calendar day');
  await page.getByLabel('The day').fill('1891-11-14');
  await press(page, 'Save');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await say(page, 'What day is it?');
  await answered(page, 1);
  assert.match(prompts.at(-1), /1891/);

  await page.reload();
  await press(page, 'This talk: title, note and more');
  assert.equal(await page.getByLabel('Length of answers').inputValue(), 'long');
  assert.equal(await page.getByLabel('The day').inputValue(), '1891-11-14');
  await end(page);
});

test('a chat is imported, continued and downloaded again', async () => {
  const page = await newcomer(browser, server);
  const sheet = page.getByRole('dialog');
  await sitDown(page);
  await press(page, 'This talk: title, note and more');
  await sheet.getByLabel('Import a talk').setInputFiles(ORLA);
  await press(page, 'A story of its own');
  await sheet.getByText('this is a character card, not a chat').waitFor();
  await sheet.getByLabel('Import a talk').setInputFiles(CHAT);
  await press(page, 'A story of its own');
  await sheet.getByText('taken as UTC').waitFor();
  await checkAtAllSizes(page, 'chat-import');
  await sheet.getByRole('link', { name: 'Open the imported talk' }).click();
  await until('the imported lines', async () => (await lines(page)).length === 2);

  await say(page, 'Do you remember?');
  await answered(page, 2);
  assert.match(prompts.at(-1), /Marzipan/);
  await press(page, 'This talk: title, note and more');
  const rows = (await downloaded(page, 'Download for SillyTavern')).trim().split('\n');
  assert.deepEqual(rows.slice(1).map((row) => JSON.parse(row).mes), (await lines(page)).map(([, words]) => words));
  await end(page);
});

test('a group chat opens as a room, where its hidden line can be restored', async () => {
  const page = await newcomer(browser, server);
  await sitDown(page);
  await press(page, 'This talk: title, note and more');
  await page.getByLabel('Import a talk').setInputFiles(GROUP);
  await press(page, 'A story of its own');
  await page.getByRole('link', { name: 'Open the imported talk' }).click();
  await page.waitForURL(/\/rooms\//);

  const mark = page.getByText('it was hidden in the imported file');
  await mark.waitFor();
  await press(page, 'Restore');
  await mark.waitFor({ state: 'detached' });
  await say(page, 'Ines, what did he say?');
  await until('the restored line in a prompt', () => prompts.some((prompt) => prompt.includes('The code is Quince.')));
  await end(page);
});

test('a shared story keeps the answers that were given while the guest was on the way', async () => {
  const ann = await newcomer(browser, server, { viewport: SIZES[1] });
  await sitDown(ann);
  await say(ann, 'I keep a newt.');
  await answered(ann, 1);
  await setTable(ann, 'Tony Stark');
  await say(ann, 'How is my newt?');
  await answered(ann, 1);

  await openSeats(ann);
  await press(ann, 'Share the story');
  const link = await ann.getByLabel('Invitation link').inputValue();
  await press(ann, 'Close');
  replies.push('It has moved to the cellar.');
  await say(ann, 'And where is my newt?');
  await answered(ann, 2);

  const bob = await newcomer(browser, server, { viewport: SIZES[1] });
  await bob.goto(link);
  await inTalk(bob, 'It has moved to the cellar.').waitFor();
  await say(bob, 'What have I missed?');
  const prompt = await until('the guest is answered', () => prompts.find((one) => one.includes('What have I missed?')));
  assert.match(prompt, /It has moved to the cellar/);
  await Promise.all([ann, bob].map((page) => page.context().close()));
});
