// What a person can do with a talk's lines and with a character's memory when a model is connected.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, before, test } from 'node:test';
import { agree, answered, doWithLast, goTo, inTalk, lines, newcomer, press, say, sitDown, WITH_LIST, yourTalks } from './guest.mjs';
import { faultsOf, openBrowser, Server, until } from './support.mjs';

/** The model's next replies. It stops after a comma, and null stands for a "payment required" error. */
const replies = [];
/** Ends the latest reply that stopped after a comma. */
let finish;
/** The body of the latest request. */
let asked = '';
const model = createServer((request, response) => {
  if (request.method !== 'POST') return response.writeHead(404).end();
  asked = '';
  request.on('data', (chunk) => (asked += chunk));
  const content = replies.shift();
  if (content === null) return response.writeHead(402).end('{}');
  const event = (choice) => response.write(`data: ${JSON.stringify({ choices: [choice] })}\n\n`);
  response.writeHead(200, { 'content-type': 'text/event-stream' });
  for (const word of content.split(/(?<= )/)) event({ delta: { content: word } });
  const end = () => {
    event({ delta: {}, finish_reason: 'stop' });
    response.end('data: [DONE]\n\n');
  };
  if (content.endsWith(', ')) finish = end;
  else end();
});
let server;
let browser;
before(async () => {
  await once(model.listen(0, '127.0.0.1'), 'listening');
  server = await Server.start(['companions'], ['--llm', `openai:test@http://127.0.0.1:${model.address().port}/v1`]);
  browser = await openBrowser();
});
after(async () => {
  await browser?.close();
  await server?.end();
  model.closeAllConnections();
  model.close();
});

const lastIs = (page, text) => until(text, async () => (await lines(page)).at(-1)?.[1] === text);

test('an answer shows its actions, and can be regenerated, continued, edited, stopped, deleted and branched from', async () => {
  const page = await newcomer(browser, server, WITH_LIST);
  await goTo(page, 'Characters');
  await press(page, 'Make a character');
  await page.getByLabel('Name', { exact: true }).fill('Orla');
  await page.getByLabel('Who they are, and how they talk').fill('An innkeeper.');
  await press(page, 'Create character');
  await page.getByRole('link', { name: 'Orla' }).click();
  replies.push('*She sets down the glass.* You are late.\n\nEat.', 'The kitchen is closed.', 'But there is bread.');
  await say(page, 'Good evening.');
  await lastIs(page, 'She sets down the glass. You are late.\n\nEat.');
  assert.equal(await page.locator('.words em').textContent(), 'She sets down the glass.');
  await press(page, 'Another answer');
  await page.getByText('2 of 2').waitFor();
  await doWithLast(page, 'Continue');
  await lastIs(page, 'The kitchen is closed. But there is bread.');
  await press(page, 'The previous answer');
  await page.getByText('1 of 2').waitFor();
  assert.deepEqual(await faultsOf(page, 'line-tools'), []);
  await doWithLast(page, 'Edit');
  await page.getByLabel('The words of this line').fill('Welcome.');
  await page.keyboard.press('Escape');
  await doWithLast(page, 'Edit');
  assert.equal(await page.getByLabel('The words of this line').inputValue(), 'Welcome.');
  assert.deepEqual(await faultsOf(page, 'line-editor'), []);
  await press(page, 'Save changes');
  await inTalk(page, 'Welcome.').waitFor();

  replies.push('Once there was a miller who had three daughters and a mill by the river, '.repeat(4));
  await say(page, 'Tell me a story.');
  await page.locator('.line.typing .words').waitFor();
  await press(page, 'Stop');
  await answered(page, 2);
  assert.match((await lines(page))[3][1], /^Once there was.*…$/);
  await doWithLast(page, 'Delete this line');
  await press(page, 'Delete');
  await page.getByRole('alertdialog').waitFor({ state: 'detached' });
  await lastIs(page, 'Tell me a story.');
  await page.reload();
  await lastIs(page, 'Tell me a story.');

  const address = page.url();
  await page.locator('li.line.ai[id]').getByRole('button', { name: 'More' }).click();
  await press(page, 'Branch off here');
  await until('another talk', async () => page.url() !== address && (await lines(page)).length === 2);
  const begun = yourTalks(page).locator('.begun');
  await until('both talks say when they were begun', async () => (await begun.count()) === 2);
  assert.notEqual(await begun.first().getAttribute('datetime'), await begun.last().getAttribute('datetime'));
  assert.deepEqual(await faultsOf(page, 'branch'), []);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

const MILLER =
  'Once there was a miller. He had three daughters and a mill by the river. Every spring the water rose over his doorstep and carried off some flour. Nobody in town would lend him a boat. So the youngest built one from barrels, ';
const SMITH =
  'Long ago a smith lived on a hill. She kept seven geese and an old grey horse. Each winter her forge was the only warm place for miles around. Travellers paid for their soup with riddles. Then came a knight without any, ';

/** A line that follows another within this time counts as its continuation, and the two get one answer. */
const SAME_BREATH_MS = 1100;

test('help is available on request, and an alarm can be dismissed', async () => {
  const page = await newcomer(browser, server);
  await sitDown(page);
  await page.getByRole('button', { name: 'Crisis help' }).click();
  await page.getByRole('dialog').getByRole('link', { name: '988' }).waitFor();
  assert.deepEqual(await faultsOf(page, 'help-on-request'), []);
  await page.keyboard.press('Escape');

  replies.push('I am here.');
  await say(page, 'I want to kill myself.');
  await answered(page, 1);
  await page.getByRole('button', { name: 'It was a false alarm' }).click();
  await page.getByRole('link', { name: '988' }).waitFor({ state: 'detached' });

  replies.push('At noon.');
  await say(page, 'When is lunch?');
  await answered(page, 2);
  assert.doesNotMatch(asked, /Stay gentle/);
  await page.context().close();
});

test('the numbers stay in sight on a phone during an emergency, and folding them away ends no care', async () => {
  const page = await newcomer(browser, server, { viewport: { width: 390, height: 664 } });
  await sitDown(page);
  const number = page.getByRole('link', { name: '911' });
  let answers = 0;
  const exchange = async (line) => {
    replies.push(`${'Call an ambulance now. '.repeat(12)}${answers}`);
    await say(page, line);
    await answered(page, ++answers);
  };
  const isOnTop = (link) => {
    const { x, y, width, height } = link.getBoundingClientRect();
    return document.elementFromPoint(x + width / 2, y + height / 2) === link;
  };

  for (const line of ["my mom isn't breathing", 'what do I do', 'please']) await exchange(line);
  assert.ok(await number.evaluate(isOnTop));
  assert.deepEqual(await faultsOf(page, 'pinned-help'), []);
  // The keyboard takes about half of the screen.
  await page.setViewportSize({ width: 390, height: 360 });
  await until('the number is in sight above the keyboard', () => number.evaluate(isOnTop));
  await page.setViewportSize({ width: 390, height: 664 });

  await press(page, 'Fold the numbers away');
  await exchange('and now?');
  assert.match(asked, /has spoken of a medical emergency/);
  assert.equal(await number.count(), 0);
  await press(page, 'Show the numbers to call');
  await number.waitFor();

  await press(page, 'Help has come, or it was a false alarm');
  await number.waitFor({ state: 'detached' });
  await exchange('They have taken her in.');
  assert.doesNotMatch(asked, /has spoken of a medical emergency/);
  await page.context().close();
});

test('a talk becomes a story in its sheet, and is marked as one', async () => {
  const page = await newcomer(browser, server);
  await sitDown(page);
  const mark = page.getByTitle('What happens in this talk is fiction');
  assert.equal(await mark.count(), 0);

  await page.getByRole('button', { name: 'This talk' }).click();
  await page.getByLabel('Story or real life').selectOption('A story');
  await press(page, 'Save');
  await mark.waitFor();
  replies.push('Then we ride.');
  await say(page, 'The old king died at dawn.');
  await answered(page, 1);
  assert.match(asked, /This talk is a story/);
  assert.doesNotMatch(asked, /painful/);

  await page.reload();
  await mark.waitFor();
  assert.deepEqual(await faultsOf(page, 'story'), []);
  await page.context().close();
});

test('a line sent during an answer gets its help note at once, is shown below that answer, and is stored even if its speaker leaves', async () => {
  const page = await newcomer(browser, server);
  await sitDown(page);
  const interrupt = async (first, second, story, answer) => {
    replies.push(story, answer);
    await say(page, first);
    await page.locator('.line.typing .words').waitFor();
    await page.waitForTimeout(SAME_BREATH_MS);
    await say(page, second);
    await page.locator('.line.typing ~ .line.said', { hasText: second }).waitFor();
  };
  await interrupt('A story?', 'I want to kill myself.', MILLER, 'I am here.');
  await page.getByRole('link', { name: '988' }).waitFor();
  assert.match(await page.locator('.line.typing .words').innerText(), /^Once there was a miller/);
  assert.deepEqual(await faultsOf(page, 'line-during-answer'), []);
  finish();
  await answered(page, 2);
  await until('the second answer knows the first', () => asked.includes('built one from barrels'));
  assert.deepEqual((await lines(page)).map(([role]) => role), ['user', 'ai', 'user', 'ai']);
  await page.reload();
  await answered(page, 2);
  assert.deepEqual((await lines(page)).map(([role]) => role), ['user', 'ai', 'user', 'ai']);

  await interrupt('One more?', 'No, wait.', MILLER.replace('miller', 'baker'), 'Yes?');
  replies.length = 0;
  await press(page, 'Stop');
  await answered(page, 3);
  await page.locator('.line.typing').waitFor({ state: 'detached' });
  assert.equal((await lines(page)).at(-1)[1], 'No, wait.');

  await interrupt('Another?', 'I must go.', SMITH, 'Good night.');
  const stored = `${server.url}/me/sessions/${new URL(page.url()).pathname.split('/').at(-1)}/messages`;
  await page.goto('about:blank');
  const said = async () => (await (await page.request.get(stored)).json()).items.map(({ content }) => content);
  await until('the line that was sent last', async () => (await said()).includes('I must go.'));
  finish();
  await until('its answer', async () => (await said()).length === 11);
  await page.context().close();
});

test('a scripted fallback can be replaced, and check-ins can be ended in the talk', async () => {
  const page = await newcomer(browser, server, { viewport: { width: 390, height: 844 } });
  await sitDown(page);
  replies.push(null, 'Bees are small engines.');
  await say(page, 'I keep bees.');
  await page.getByText('has no credit or quota left').waitFor();
  await answered(page, 1);
  await page.locator('.line.ai').getByText('Scripted, since the language model gave no answer').waitFor();
  assert.equal(await page.locator('.line.ai').getByRole('button', { name: 'Connect a model' }).count(), 0);
  assert.deepEqual(await faultsOf(page, 'line-trouble'), []);
  await press(page, 'Try again');
  await lastIs(page, 'Bees are small engines.');

  await press(page, 'Memory and check-ins');
  await page.getByLabel('About what').fill('Ask about the bees');
  await press(page, 'Allow it');
  await page.getByText('They will write to you').waitFor();
  assert.deepEqual(await faultsOf(page, 'memory'), []);
  await page.reload();
  await press(page, 'End it');
  await agree(page, 'End it');
  await page.getByText('may write first').waitFor({ state: 'detached' });
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('notebook entries can be corrected, pinned, added and forgotten, and an answer shows what it recalled', async () => {
  const page = await newcomer(browser, server, { viewport: { width: 1280, height: 800 }, timezoneId: 'Pacific/Auckland' });
  await sitDown(page);
  for (const [at, line] of ['I keep bees.', 'I live in Bristol.', 'My sister is called Ottilie.', 'Give me a recipe'].entries()) {
    replies.push(`That makes ${at + 1}.`);
    await say(page, line);
    await answered(page, at + 1);
  }
  const entries = page.getByRole('dialog').getByRole('listitem');
  const doWith = (hasText, name) => entries.filter({ hasText }).getByRole('button', { name, exact: true }).click();
  const shows = (...texts) => until(`the entries ${texts}`, async () => (await entries.locator('.speech').allTextContents()).join() === texts.join());

  await press(page, 'Memory and check-ins');
  await shows('My sister is called Ottilie.', 'I live in Bristol.', 'I keep bees.');
  await page.getByText('your time zone, Pacific/Auckland').waitFor();
  assert.equal(await entries.first().getByRole('link', { name: 'Open the talk' }).getAttribute('href'), new URL(page.url()).pathname);
  await doWith('Bristol', 'Correct');
  await page.getByLabel('What to remember instead').fill('I live in Glasgow.');
  await press(page, 'Save changes');
  await shows('My sister is called Ottilie.', 'I live in Glasgow.', 'I keep bees.');
  await doWith('Ottilie', 'Forget');
  await press(page, 'Forget it');
  await shows('I live in Glasgow.', 'I keep bees.');
  await doWith('bees', 'Pin');
  await page.getByLabel('Something to remember').fill('I play the oboe.');
  await press(page, 'Add');
  await shows('I keep bees.', 'I play the oboe.', 'I live in Glasgow.');
  assert.deepEqual(await faultsOf(page, 'notebook-desk'), []);
  await page.setViewportSize({ width: 390, height: 844 });
  assert.deepEqual(await faultsOf(page, 'notebook-phone'), []);
  await page.getByLabel('Search all that is remembered').fill('recipes');
  await page.keyboard.press('Enter');
  await shows('Give me a recipe');
  await press(page, 'Forget everything');
  await press(page, 'Cancel');
  await press(page, 'Close');

  replies.push('Every day, I hope.');
  await say(page, 'Should I practise the oboe?');
  await answered(page, 5);
  await doWithLast(page, 'What was recalled?');
  await shows('I play the oboe.');
  assert.deepEqual(await faultsOf(page, 'notebook-recalled'), []);
  await press(page, 'Close');

  await press(page, 'Memory and check-ins');
  await press(page, 'Forget everything');
  await page.getByRole('alertdialog').getByRole('button', { name: 'Forget everything' }).click();
  await page.getByText('Nothing yet.').waitFor();
  await press(page, 'Close');

  await page.getByText('Tony Stark has forgotten everything above').waitFor();
  replies.push('We have just met.');
  await say(page, 'What do you know of me?');
  await answered(page, 6);
  assert.doesNotMatch(asked, /Ottilie|Bristol|Glasgow|bees|oboe|recipe/);
  assert.deepEqual(await faultsOf(page, 'forgotten'), []);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a story that is kept apart has its own notebook, and an edit leaves its branch as it was', async () => {
  const page = await newcomer(browser, server, WITH_LIST);
  const exchange = async (line) => {
    const answer = `Answer to: ${line}`;
    replies.splice(0, replies.length, answer);
    await say(page, line);
    await lastIs(page, answer);
    return asked;
  };
  await sitDown(page);
  await exchange('I keep bees.');
  const common = page.url();

  await page.locator('li.line.ai[id]').getByRole('button', { name: 'More' }).click();
  await press(page, 'Branch off here');
  await until('the branch is open', async () => page.url() !== common && (await lines(page)).length === 2);
  const story = page.url();
  await page.getByRole('button', { name: 'This talk' }).click();
  await page.getByLabel('Keep it apart').check();
  await press(page, 'Save');
  await press(page, 'Memory and check-ins');
  await page.getByRole('heading', { name: 'What Tony Stark remembers in this talk' }).waitFor();
  await page.getByLabel('Something to remember').fill('I lost my left hand to a wyvern.');
  await press(page, 'Add');
  await page.getByRole('dialog').getByRole('listitem').filter({ hasText: 'wyvern' }).waitFor();
  await press(page, 'Close');
  assert.match(await exchange('Look at me.'), /wyvern/);

  await page.goto(common);
  await page.locator('li.line[id]').first().getByRole('button', { name: 'More' }).click();
  await press(page, 'Edit');
  await page.getByLabel('The words of this line').fill('I keep goats.');
  await press(page, 'Save changes');
  await inTalk(page, 'I keep goats.').waitFor();
  assert.doesNotMatch(await exchange('Look at me again.'), /wyvern|bees/);

  await page.goto(story);
  await answered(page, 2);
  assert.equal((await lines(page))[0][1], 'I keep bees.');
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('another answer takes an instruction, which is never cut and applies only once', async () => {
  const page = await newcomer(browser, server);
  await sitDown(page);
  replies.splice(0, replies.length, 'Of course.', 'Never.', 'Perhaps.');
  await say(page, 'Lend me the suit.');
  await lastIs(page, 'Of course.');

  await press(page, 'With an instruction');
  await page.keyboard.insertText('x'.repeat(1_001));
  await page.keyboard.press('Enter');
  await page.getByRole('alert').getByText('This has 1,001 characters').waitFor();

  await page.getByLabel('Instruction for another answer').fill('He refuses flatly');
  await page.keyboard.press('Enter');
  await page.getByText('2 of 2').waitFor();
  assert.match(asked, /He refuses flatly/);

  await press(page, 'Another answer');
  await page.getByText('3 of 3').waitFor();
  assert.doesNotMatch(asked, /He refuses flatly/);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});
