// Several people and characters at one table; joining in; and the pages that show who knows what.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { agree, answered, box, doWithLast, fromMenu, lines, newcomer, openSeats, PASSWORD, press, say, setTable, signUp, STRANGER } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, until, visit } from './support.mjs';

const PHONE = { viewport: { width: 390, height: 844 }, colorScheme: 'dark', reducedMotion: 'reduce' };

let server;
let browser;
before(async () => {
  [server, browser] = await Promise.all([Server.start(['friends'], [], QUIET), openBrowser()]);
});
after(async () => {
  await browser?.close();
  await server?.end();
});

const log = (page) => page.getByRole('log');
const said = (page, text) => page.locator('li.line.said:not(.ai)', { hasText: text });
const seat = (page, list, name) => page.getByRole('list', { name: list }).getByText(name, { exact: true });
const seated = (page) => page.getByText('At the table with').waitFor();

/** Returns a conversation in the world, once something has been said in it. */
async function conversation() {
  const { conversationId: id } = await server.start();
  const first = await until('a line', async () => (await server.get(`/api/conversations/${id}/messages`)).items.find(({ kind }) => kind === 'line'));
  return { id, first };
}

test('a talk says that its world is paused, and is answered once an operator resumes it there', async (t) => {
  await server.post('/api/worlds/friends/pause');
  t.after(() => server.post('/api/worlds/friends/resume'));
  const page = await newcomer(browser, server, { reducedMotion: 'reduce' });
  await setTable(page, 'Ross', 'Rachel');
  const note = page.getByText('The world is paused, so nobody answers');
  await note.waitFor();
  await say(page, 'Good evening, Ross.');

  await press(page, 'Resume');
  await note.waitFor({ state: 'detached' });
  await answered(page, 1);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('two people share a room, and each gets only what they were there to hear', async () => {
  const ann = await newcomer(browser, server, { reducedMotion: 'reduce' });
  await setTable(ann, 'Ross', 'Rachel');
  await press(ann, 'This talk: title, note and more');
  await ann.getByLabel('Title of the talk').fill('<b>Kitchen</b>');
  await press(ann, 'Save');
  await ann.getByRole('heading', { level: 1, name: '<b>Kitchen</b>' }).waitFor();
  await openSeats(ann);
  const link = await ann.getByLabel('Invitation link').inputValue();
  await ann.getByText('This link works only on this computer.').waitFor();
  const bob = await visit(browser, link, PHONE);
  await press(bob, 'I am new here');
  await signUp(bob, 'bob', 'Bob');
  await seated(bob);
  await seat(ann, 'At the table', 'Bob').waitFor();

  await fromMenu(bob, 'Leave the table');
  await seat(ann, 'Away', 'Bob').waitFor();
  await press(ann, 'Close');
  await say(ann, 'Ross, the cake is in the attic.');
  await said(ann, 'attic').getByText('Not heard by Bob').waitFor();
  await ann.locator('li.line.said.ai').first().waitFor();
  await press(bob, 'Return to the table');
  await ann.getByText('People here with you: Bob').waitFor();
  await fromMenu(ann, 'Whisper');
  await ann.getByRole('checkbox', { name: /^Rachel/ }).check();
  await say(ann, 'The candles are in the cellar.');
  await said(ann, 'cellar').getByText('Heard only by Rachel').waitFor();
  assert.deepEqual(await faultsOf(ann, 'room'), []);
  await press(ann, 'Stop whispering');
  await say(ann, 'Bob, <i>welcome</i> back.');
  await said(bob, '<i>welcome</i>').waitFor();
  await log(bob).getByText('you didn’t hear').first().waitFor();
  assert.equal(await said(bob, /attic|cellar/).count(), 0);
  assert.deepEqual(await faultsOf(bob, 'room-phone'), []);

  await server.kill();
  await ann.getByText('trying again').waitFor();
  await say(ann, 'Bob, into the dark.');
  await ann.locator('li.line.unsent').waitFor();
  await server.run();
  await said(ann, 'into the dark').waitFor();
  await seated(bob);
  await say(bob, `${ann.called}, still here.`);
  await said(ann, 'still here').waitFor();
  assert.equal(await said(ann, 'into the dark').count(), 1);

  await said(ann, 'still here').getByRole('button', { name: 'More' }).click();
  assert.equal(await said(ann, 'still here').getByRole('button', { name: 'Edit' }).count(), 0, 'it is somebody else’s');
  await said(ann, 'into the dark').getByRole('button', { name: 'More' }).click();
  await said(ann, 'into the dark').getByRole('button', { name: 'Edit' }).click();
  await ann.getByLabel('The words of this line').fill('Bob, into the light.');
  await press(ann, 'Save changes');
  await said(ann, 'into the light').waitFor();
  await said(ann, 'cellar').getByRole('button', { name: 'More' }).click();
  await said(ann, 'cellar').getByRole('button', { name: 'Who knows this?' }).click();
  await ann.getByRole('dialog').getByText('Never: it was a whisper.').waitFor();
  await ann.keyboard.press('Escape');

  await openSeats(ann);
  await press(ann, 'Revoke it');
  await agree(ann, 'Revoke');
  await press(ann, 'Remove Bob');
  await press(ann, 'Remove');
  await bob.getByRole('heading', { name: 'You have no seat at this table' }).waitFor();
  await bob.goto(link);
  await bob.getByRole('heading', { name: 'This invitation is no longer valid' }).waitFor();
  // The browser logs an error for each attempt to reach the server that was killed.
  assert.deepEqual([...ann.faults, ...bob.faults].filter((fault) => !fault.startsWith('WebSocket connection')), []);
  await Promise.all([ann, bob].map((page) => page.context().close()));
});

test('the table shows who will answer, and a chosen character answers aloud and goes on, until they are sent away', async () => {
  const page = await newcomer(browser, server, PHONE);
  const answersOf = (name) => page.locator('li.line.said.ai .from', { hasText: name });
  const sent = [];
  page.on('websocket', (socket) => socket.on('framesent', ({ payload }) => sent.push(JSON.parse(payload))));
  await setTable(page, 'Ross', 'Rachel');
  await seated(page);

  const choice = (name, pressed) => page.getByRole('group', { name: 'Who answers' }).getByRole('button', { name, pressed });
  await box(page).fill('*I hand Ross the map.*');
  await choice('Ross', true).waitFor();
  await choice('Rachel', false).click();
  await say(page, 'Is there any coffee?');
  await said(page, 'coffee').getByText('to Rachel').waitFor();
  await answersOf('Rachel').first().waitFor();
  assert.doesNotMatch(await said(page, 'coffee').textContent(), /whisper|heard/i);

  await choice('Ross').press('Space');
  await page.getByLabel('Say something to Ross').waitFor();
  // The button is disabled whenever a character begins another line.
  await until('a request to go on', () => press(page, 'Go on').then(() => sent.length > 1));
  assert.deepEqual(sent[1], { content: '', to: [sent[0].to[0] - 1] });
  await answersOf('Ross').first().waitFor();

  await choice('Ross').click();
  await openSeats(page);
  await press(page, 'Send out of earshot: Ross');
  await press(page, 'Close');
  await page.getByLabel('Say something to Ross', { exact: true }).waitFor({ state: 'detached' });
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('open pages drop the lines of a deleted account, and an invitation link that a removal has revoked', async () => {
  const ann = await newcomer(browser, server, { reducedMotion: 'reduce' });
  await setTable(ann, 'Ross');
  await openSeats(ann);
  const link = await ann.getByLabel('Invitation link').inputValue();
  const bob = await newcomer(browser, server, { reducedMotion: 'reduce' });
  await bob.goto(link);
  await seated(bob);
  await seat(ann, 'At the table', bob.called).waitFor();
  await press(ann, 'Close');
  await say(bob, 'I keep a newt.');
  await said(ann, 'newt').waitFor();
  await say(ann, 'And I keep bees.');
  await said(bob, 'bees').waitFor();

  await openSeats(ann);
  await press(ann, `Remove ${bob.called}`);
  await press(ann, 'Remove');
  await ann.getByText('The link no longer works. Make a new one').waitFor();
  assert.equal(await ann.getByLabel('Invitation link').count(), 0);

  const login = new URLSearchParams({ username: bob.username, password: PASSWORD });
  const { access_token: token } = await (await fetch(`${server.url}/login`, { method: 'POST', body: login })).json();
  await fetch(`${server.url}/me`, { method: 'DELETE', headers: { authorization: `Bearer ${token}` } });
  await said(ann, 'newt').waitFor({ state: 'detached' });
  await said(ann, 'bees').waitFor();
  assert.deepEqual(ann.faults, []);
  await Promise.all([ann, bob].map((page) => page.context().close()));
});

test('viewing a conversation opens no connection, and a guest who joins in gets all the features of a talk', async () => {
  const { id, first } = await conversation();
  const page = await visit(browser, `${server.url}/conversations`, { ...STRANGER, reducedMotion: 'reduce' });
  const sockets = [];
  page.on('websocket', (socket) => socket.url().includes('/ws/') && sockets.push(socket.url()));
  await page.goto(`${server.url}/conversations/${id}`);
  await page.getByRole('link', { name: /^Join in/ }).waitFor();
  assert.deepEqual(sockets, []);
  await page.getByRole('link', { name: /^Join in/ }).click();
  await seated(page);
  await openSeats(page);
  await seat(page, 'At the table', first.from).waitFor();
  const rowsOfNames = await page.locator('.seats .name').evaluateAll((all) => all.map((name) => name.getClientRects().length));
  assert.deepEqual(new Set(rowsOfNames), new Set([1]), 'no name is broken in two');
  await page.getByRole('heading', { name: 'Behind your back' }).waitFor();
  await page.goto(`${server.url}/talks?world=friends&with=joey`);
  await press(page, 'Talk with Joey');
  await box(page).waitFor();
  await say(page, 'Are you hungry?');
  await answered(page, 1);
  await page.getByText('with 9 lines left').waitFor();
  await press(page, 'Another answer');
  await page.getByText('2 of 2').waitFor();
  await press(page, 'The previous answer');
  await page.getByText('1 of 2').waitFor();
  const [address, before] = [page.url(), await lines(page)];
  await doWithLast(page, 'Branch off here');
  await until('another talk', async () => page.url() !== address && (await lines(page)).length === 2);
  assert.deepEqual(await lines(page), before);
  await doWithLast(page, 'Delete this line');
  await press(page, 'Delete');
  await until('one line', async () => (await lines(page)).length === 1);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a line links to who knows it and back, and bonds are shown as a graph and a table', async () => {
  const { id, first } = await conversation();
  const page = await visit(browser, `${server.url}/conversations/${id}`, PHONE);
  await page.locator(`#m-${first.id}`).getByRole('button').click();
  await page.getByRole('link', { name: 'Who knows this?' }).click();
  await page.getByRole('region', { name: /^Who knows it/ }).getByRole('button', { name: new RegExp(`^${first.to[0]}`) }).click();
  await page.getByRole('heading', { name: `How it reached ${first.to[0]}` }).waitFor();
  assert.deepEqual(await faultsOf(page, 'knows'), []);
  await page.locator('.step a').last().click();
  await page.locator('li.line.marked').waitFor();

  await page.goto(`${server.url}/worlds/friends/bonds`);
  await page.getByRole('row', { name: new RegExp(`^${first.from} ${first.to[0]}`) }).waitFor();
  await page.getByLabel('Time').selectOption('hour');
  await page.getByRole('slider', { name: 'Period' }).waitFor();
  await page.locator('.sheet-of-bonds .thread').first().waitFor({ state: 'attached' });
  assert.deepEqual(await faultsOf(page, 'bonds'), []);
  const graphMl = await page.getByRole('link', { name: 'GraphML' }).getAttribute('href');
  assert.match(await (await fetch(server.url + graphMl)).text(), /<graphml/);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

/** The names of the controls that can be seen in the window. */
const controlsInSight = (page) =>
  page.locator('a[href], button, input, select, textarea, summary').evaluateAll((all) =>
    all
      .filter((control) => {
        const { left, top, width, height } = control.getBoundingClientRect();
        return control.checkVisibility({ opacityProperty: true }) && control.contains(document.elementFromPoint(left + width / 2, top + height / 2));
      })
      .map((control) => control.ariaLabel ?? control.textContent.trim()),
  );

test('a new table has few controls on a desktop, and leaves two thirds of a phone to its lines and questions', async () => {
  const { id } = await conversation();
  for (const who of [{}, STRANGER]) {
    const page = await visit(browser, `${server.url}/conversations/${id}`, { ...who, reducedMotion: 'reduce' });
    await page.getByRole('link', { name: /^Join in/ }).click();
    const questions = page.getByRole('group', { name: 'Questions to ask' });
    await questions.waitFor();
    await page.mouse.move(0, 0);
    const controls = await controlsInSight(page);
    assert.ok(controls.length <= 15, controls.join(', '));

    await page.setViewportSize({ width: 390, height: 664 });
    const heights = await Promise.all([page.locator('.scroll'), questions].map(async (part) => (await part.boundingBox()).height));
    assert.ok(heights[0] + heights[1] >= (664 * 2) / 3, heights.join(' + '));
    assert.deepEqual(await faultsOf(page, 'new-table-phone'), []);
    await fromMenu(page);
    assert.deepEqual(await faultsOf(page, 'new-table-menu'), []);

    const address = page.url();
    for (const close of [() => page.goBack(), () => page.keyboard.press('Escape')]) {
      await fromMenu(page);
      await close();
      await questions.waitFor();
      assert.equal(page.url(), address);
      await page.locator('[aria-label="More choices"]:focus').waitFor();
    }
    await page.context().close();
  }
});
