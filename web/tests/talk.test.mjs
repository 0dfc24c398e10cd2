// The same actions in a chat and in a room, and how a chat becomes a room.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { agree, answered, box, doWithLast, lines, newcomer, openSeats, press, say, setTable, sitDown, WITH_LIST, yourTalks } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, until, visit } from './support.mjs';

const DESK = { reducedMotion: 'reduce' };
const PHONE = { ...DESK, viewport: { width: 390, height: 844 } };

/** The requests for answers that the model received. Each answer has its own number. */
const prompts = [];
const model = createServer(async (request, response) => {
  if (request.method !== 'POST') return response.writeHead(404).end();
  prompts.push(await text(request));
  const choice = { delta: { content: `Reply ${prompts.length}.` }, finish_reason: 'stop' };
  response.writeHead(200, { 'content-type': 'text/event-stream' });
  response.end(`data: ${JSON.stringify({ choices: [choice] })}\n\ndata: [DONE]\n\n`);
});
let server;
let browser;
before(async () => {
  await once(model.listen(0, '127.0.0.1'), 'listening');
  const llm = ['--llm', `openai:test@http://127.0.0.1:${model.address().port}/v1`];
  [server, browser] = await Promise.all([Server.start(['companions', 'friends'], llm, QUIET), openBrowser()]);
});
after(async () => {
  await browser?.close();
  await server?.end();
  model.closeAllConnections();
  model.close();
});

const log = (page) => page.getByRole('log');
const openSheet = (page) => page.getByRole('button', { name: /^This talk/ }).click();
const idOf = (page) => page.url().split('/').at(-1);
const NEWCOMER_KNOWS_NOTHING = /table for several now.*knows nothing of what was said before/;

/** Opens a page for a user who has made Orla, whose card has two greetings. */
async function withOrla(options) {
  const page = await newcomer(browser, server, options);
  const data = { name: 'Orla', system_prompt: 'An innkeeper.', greeting: 'You are late.', card: { alternate_greetings: ['We are closed.'] } };
  const { csrf } = await (await page.request.get(`${server.url}/session`)).json();
  const made = await page.request.post(`${server.url}/api/characters`, { data, headers: { origin: server.url, 'x-parlor-csrf': csrf } });
  assert.equal(made.status(), 201, await made.text());
  await page.reload();
  return page;
}

test('a second talk with a card asks whether it is a new story, and the answer holds for the third', async () => {
  const page = await withOrla(DESK);
  await sitDown(page, 'Orla');
  const question = page.getByRole('group', { name: 'Is this a new story, or does it go on?' });
  const talkAndBeginAnew = async (line) => {
    await say(page, line);
    await openSheet(page);
    await page.getByRole('link', { name: 'Begin a new talk' }).click();
    await question.waitFor();
  };
  assert.equal(await question.count(), 0);

  await talkAndBeginAnew('One.');
  await press(page, 'A new story');
  await question.getByRole('button', { name: 'A new story', pressed: true }).waitFor();
  assert.deepEqual(await faultsOf(page, 'talk-new-story'), []);
  await talkAndBeginAnew('Two.');
  await talkAndBeginAnew('Three.');

  const { items } = await (await page.request.get(`${server.url}/me/sessions`)).json();
  assert.deepEqual(items.map(({ separate }) => separate), [true, true, undefined]);
});

async function keepApart(page) {
  await openSheet(page);
  await page.getByRole('checkbox', { name: /^Keep it apart/ }).check();
  await press(page, 'Save');
}

const SEPARATE_TALKS = {
  chat: (page) => sitDown(page, 'Orla').then(() => keepApart(page)),
  room: (page) => setTable(page, 'Orla').then(() => keepApart(page)),
};

for (const [kind, options] of [['chat', DESK], ['room', PHONE]]) {
  test(`a ${kind} begins apart with a chosen greeting, takes a title and a note, goes on and is continued`, async () => {
    const page = await withOrla(options);
    await SEPARATE_TALKS[kind](page);
    await log(page).getByText('This talk is kept apart').waitFor();
    await log(page).getByText('You are late.').waitFor();
    assert.equal(await page.getByRole('button', { name: 'Say it' }).isDisabled(), true);
    await press(page, 'The next greeting');
    await log(page).getByText('We are closed.').waitFor();
    assert.deepEqual(await faultsOf(page, `talk-greeting-${kind}`), []);

    await openSheet(page);
    await page.getByLabel('Title of the talk').fill('At the inn');
    await page.getByLabel('Author’s note').fill('It is snowing.');
    assert.deepEqual(await faultsOf(page, `talk-sheet-${kind}`), []);
    await press(page, 'Save');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await say(page, 'Good evening.');
    await answered(page, 1);
    assert.match(prompts.findLast((prompt) => prompt.includes('Good evening.')), /^(?=.*We are closed)(?=.*It is snowing)/s);
    assert.equal(await page.getByRole('button', { name: 'The next greeting' }).count(), 0);

    await press(page, 'Go on');
    await answered(page, 2);
    await page.getByRole('button', { name: 'Go on' }).waitFor();
    await say(page, '');
    await answered(page, 3);
    await doWithLast(page, 'Continue');
    await until('a longer line', async () => /^Reply \d+\. Reply \d+\.$/.test((await lines(page)).at(-1)?.[1]));
    assert.deepEqual((await lines(page)).map(([role]) => role), ['user', 'ai', 'ai', 'ai']);
    assert.deepEqual(await faultsOf(page, `talk-going-on-${kind}`), []);

    await page.reload();
    await log(page).getByText('We are closed.').waitFor();
    await openSheet(page);
    assert.equal(await page.getByLabel('Title of the talk').inputValue(), 'At the inn');
    assert.equal(await page.getByLabel('Author’s note').inputValue(), 'It is snowing.');
    assert.deepEqual(page.faults, []);
    await page.context().close();
  });
}

for (const [kind, begin, options] of [['chat', sitDown, PHONE], ['room', setTable, DESK]]) {
  test(`in a story in a ${kind}, the greeting is edited, a branch serves as a save, and the talk is downloaded`, async () => {
    const page = await withOrla(options);
    await begin(page, 'Orla');
    await press(page, 'Edit the greeting');
    await page.getByLabel('The words of this line').fill('You are early.');
    assert.deepEqual(await faultsOf(page, `talk-greeting-editor-${kind}`), []);
    await press(page, 'Save changes');
    await log(page).getByText('You are early.').waitFor();
    await openSheet(page);
    await page.getByLabel('Story or real life').selectOption({ label: 'A story' });
    await press(page, 'Save');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await say(page, 'I take the left tunnel.');
    await answered(page, 1);

    const source = page.url();
    await doWithLast(page, 'Branch off here');
    await until('the branch', async () => page.url() !== source && (await lines(page)).length === 2);
    const branch = page.url();
    await page.goto(source);
    await answered(page, 1);
    await doWithLast(page, 'Delete this line');
    await page.getByRole('alertdialog').getByText('Branches serve as saves').waitFor();
    await press(page, 'Delete');
    await until('one line', async () => (await lines(page)).length === 1);
    await doWithLast(page, 'Edit');
    await page.getByLabel('The words of this line').fill('I take the right tunnel.');
    await press(page, 'Save changes');
    await log(page).getByText('I take the right tunnel.').waitFor();

    await page.goto(branch);
    await answered(page, 1);
    await openSheet(page);
    const address = await page.getByRole('link', { name: 'Download this talk' }).getAttribute('href');
    const file = await (await page.request.get(`${server.url}${address}`)).json();
    assert.match(file.lines.map(({ content }) => content).join(' '), /^You are early\. I take the left tunnel\. Reply \d+\.$/);
    assert.deepEqual(page.faults, []);
    await page.context().close();
  });
}

test('choosing a greeting before the talk exists creates the talk', async () => {
  const page = await withOrla(PHONE);
  await sitDown(page, 'Orla');
  await press(page, 'The next greeting');
  await log(page).getByText('We are closed.').waitFor();
  await say(page, 'Only a glass of water.');
  await answered(page, 1);
  await page.reload();
  await answered(page, 1);
  await log(page).getByText('We are closed.').waitFor();
  await page.context().close();
});

test('a chat with Rachel becomes a room through an invitation, and the newcomer can’t read the earlier chat', async () => {
  const ann = await newcomer(browser, server, PHONE);
  await ann.goto(`${server.url}/worlds/friends/people/rachel`);
  await press(ann, 'Talk with them');
  await say(ann, 'I keep a newt.');
  await answered(ann, 1);
  assert.match(ann.url(), /\/chat\//);
  const [chat, id] = [ann.url(), idOf(ann)];
  await box(ann).fill('Not yet said');
  await openSheet(ann);
  assert.deepEqual(await faultsOf(ann, 'talk-invite'), []);
  await press(ann, 'Invite a person');
  await ann.getByRole('group', { name: /share the story so far/ }).waitFor();
  assert.equal(await ann.getByLabel('Invitation link').count(), 0);
  assert.deepEqual(await faultsOf(ann, 'talk-sharing-question'), []);
  const button = await ann.getByRole('button', { name: 'Don’t share' }).boundingBox();
  assert.ok(button.y + button.height <= ann.viewportSize().height, 'the answers are in sight');
  await press(ann, 'Don’t share');
  const link = await ann.getByLabel('Invitation link').inputValue();
  assert.equal(ann.url(), `${server.url}/rooms/${id}`);
  await press(ann, 'Close');
  await ann.getByText(NEWCOMER_KNOWS_NOTHING).waitFor();
  assert.equal(await box(ann).inputValue(), 'Not yet said');
  assert.deepEqual(await faultsOf(ann, 'talk-widened-phone'), []);

  const bob = await newcomer(browser, server, DESK);
  await bob.goto(link);
  await bob.getByText('At the table with').waitFor();
  await say(ann, 'Welcome, you.');
  await log(bob).getByText('Welcome, you.').waitFor();
  assert.equal(await bob.getByText('newt').count(), 0);
  assert.equal(await bob.getByRole('button', { name: /^This talk/ }).count(), 0);

  await ann.goto(chat);
  await ann.waitForURL(`**/rooms/${id}`);
  await log(ann).getByText('I keep a newt.').waitFor();

  await openSeats(ann);
  await ann.getByRole('switch', { name: 'Share the story' }).check();
  await log(bob).getByText('I keep a newt.').waitFor();
  assert.deepEqual(await faultsOf(ann, 'story-shared'), []);
  assert.deepEqual([...ann.faults, ...bob.faults], []);
  await Promise.all([ann, bob].map((page) => page.context().close()));
});

test('an invitation asks once whether to share the story, and the guest then has it', async () => {
  const ann = await newcomer(browser, server, DESK);
  await ann.goto(`${server.url}/worlds/friends/people/rachel`);
  await press(ann, 'Talk with them');
  await say(ann, 'I keep a newt.');
  await answered(ann, 1);
  await openSheet(ann);
  await press(ann, 'Invite a person');
  await press(ann, 'Share the story');
  await ann.getByLabel('Invitation link').waitFor();
  await press(ann, 'Close');
  await openSeats(ann);
  const link = await ann.getByLabel('Invitation link').inputValue();

  const bob = await newcomer(browser, server, DESK);
  await bob.goto(link);
  await log(bob).getByText('I keep a newt.').waitFor();

  await press(ann, 'Make a new link');
  await agree(ann, 'Replace');
  await press(ann, 'Don’t share');
  await ann.getByLabel('Invitation link').waitFor();
  assert.equal(await ann.getByRole('switch', { name: 'Share the story' }).isChecked(), false);
  await Promise.all([ann, bob].map((page) => page.context().close()));
});

test('characters of different worlds are named as soon as they are chosen for one table', async () => {
  const page = await visit(browser, `${server.url}/cards`);
  await press(page, 'Choose several');
  for (const name of ['Ross', 'Tony Stark']) await page.getByRole('checkbox', { name, exact: true }).check();
  await page.getByText('Ross lives in Central Perk, and can’t share a table with Tony Stark.').waitFor();
  assert.ok(await page.getByRole('button', { name: 'Sit down together' }).isDisabled());
  await page.context().close();
});

test('adding a second character turns a chat into a room in every tab, and a seat’s notebook has check-ins', async () => {
  const page = await newcomer(browser, server, { ...DESK, ...WITH_LIST });
  await page.goto(`${server.url}/talks?world=friends&with=rachel`);
  await press(page, 'Talk with Rachel');
  await say(page, 'Where is Ross?');
  await answered(page, 1);
  await yourTalks(page).getByText('Where is Ross?').waitFor();
  const id = idOf(page);
  const other = await page.context().newPage();
  await other.goto(page.url());
  await other.getByText('Rachel is here', { exact: true }).waitFor();
  await openSheet(page);
  await press(page, 'Bring a character');
  await page.getByRole('searchbox', { name: /^Find by name/ }).fill('Tony');
  await page.getByText('Tony Stark lives in Companions, and can’t join this table.').waitFor();
  await page.getByRole('searchbox', { name: /^Find by name/ }).fill('');
  await page.getByRole('checkbox', { name: /Ross/ }).check();
  assert.deepEqual(await faultsOf(page, 'talk-bring'), []);
  await press(page, 'Bring them');
  await page.getByText(NEWCOMER_KNOWS_NOTHING).waitFor();
  await other.waitForURL(`**/rooms/${id}`);
  await until('one talk in the list', async () => (await yourTalks(page).locator(`a[href$="${id}"]`).evaluateAll((all) => all.map((a) => a.pathname))).join() === `/rooms/${id}`);
  assert.deepEqual(await faultsOf(page, 'talk-widened-desk'), []);

  await openSeats(page);
  await press(page, 'What Ross remembers');
  await page.getByLabel('About what').fill('Ask about fossils');
  await press(page, 'Allow it');
  await page.getByText('They will write to you').waitFor();
  await page.reload();
  await openSeats(page);
  await press(page, 'What Ross remembers');
  assert.equal(await page.getByLabel('About what').inputValue(), 'Ask about fossils');
  assert.deepEqual(await faultsOf(page, 'talk-check-in'), []);
  await press(page, 'End it');
  await agree(page, 'End it');
  await page.getByText('Ross will no longer write first').waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('Back closes a sheet and stays in the talk, and what was typed is there again', async () => {
  const page = await withOrla(DESK);
  await sitDown(page, 'Orla');
  await say(page, 'Good evening.');
  await answered(page, 1);
  await page.waitForURL(/\/chat\/.+\/.+$/);
  const address = page.url();
  const note = page.getByLabel('Author’s note');

  for (const close of [() => page.goBack(), () => page.keyboard.press('Escape')]) {
    await openSheet(page);
    await note.fill(`${await note.inputValue()}Rain. `);
    await close();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    assert.equal(page.url(), address);
  }

  await openSheet(page);
  await page.getByText('is not saved yet').waitFor();
  assert.equal(await note.inputValue(), 'Rain. Rain. ');
  await press(page, 'Delete this talk');
  await page.getByRole('alertdialog').waitFor();
  await page.goBack();
  await page.getByRole('alertdialog').waitFor({ state: 'detached' });
  await press(page, 'Save');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  assert.equal((await (await page.request.get(`${server.url}/me/sessions`)).json()).items[0].note, 'Rain. Rain.');

  await until('the sheets’ entries to be gone', () => page.evaluate(() => history.state.sheets === 0));
  await page.goBack();
  await page.getByRole('heading', { level: 1, name: 'Characters' }).waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});
