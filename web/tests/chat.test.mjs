// A talk for two: as a guest and with an account, short and long, and coming back to it.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { card } from './card.mjs';
import { answered, box, cardOf, fromMenu, goTo, inTalk, lengthen, lines, newcomer, PASSWORD, press, say, signIn, signUp, sitDown, STRANGER, UNHURRIED, WITH_LIST, yourTalks } from './guest.mjs';
import { faultsOf, openBrowser, Server, until, visit } from './support.mjs';

let server;
let browser;
before(async () => {
  server = await Server.start(['companions'], [], UNHURRIED);
  browser = await openBrowser();
});
const member = (options) => newcomer(browser, server, { ...WITH_LIST, ...options });
after(async () => {
  await browser?.close();
  await server?.end();
});

test('somebody signs up, talks, reloads, and finds the talk again', async () => {
  const page = await visit(browser, `${server.url}/you`);
  await press(page, 'I am new here');
  await signUp(page, 'ann570', 'Ann');
  await page.getByRole('heading', { level: 1, name: 'You, Ann' }).waitFor();
  await goTo(page, 'Talks');
  await yourTalks(page).waitFor();
  assert.equal(await page.evaluate(() => document.cookie), '', 'the cookie is out of reach for scripts');
  await sitDown(page);
  await say(page, 'Good evening. <img src=x onerror=alert(1)>');
  await answered(page, 1);
  await page.waitForURL(/\/chat\/[0-9a-f-]{36}\/[0-9a-f-]{36}$/);
  const before = await lines(page);
  assert.deepEqual(before[0], ['user', 'Good evening. <img src=x onerror=alert(1)>']);
  await page.keyboard.type('Half a thought');
  await page.reload();
  await until('the lines of before', async () => (await lines(page)).length === before.length);
  assert.deepEqual(await lines(page), before);
  assert.equal(await box(page).inputValue(), 'Half a thought');
  await say(page, 'What are you building?');
  await answered(page, 2);
  await goTo(page, 'Talks');
  await yourTalks(page).getByRole('link', { name: /Tony Stark/ }).click();
  await until('the whole talk', async () => (await lines(page)).length === 4);
  const address = page.url();
  await sitDown(page);
  assert.equal(page.url(), address, 'their card goes on with the last talk');
  await goTo(page, 'Home');
  await page.getByRole('link', { name: /^Go on with Tony Stark/ }).click();
  await page.waitForURL(address);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a look at a character opens no connection and makes no session; a line does', async () => {
  const page = await member();
  const sockets = [];
  page.on('websocket', (socket) => socket.url().includes('/ws/') && sockets.push(socket.url()));
  await sitDown(page);
  await page.getByText('Tony Stark is here').waitFor();
  const sessions = await page.evaluate(async () => (await (await fetch('/me/sessions')).json()).items);
  assert.deepEqual([sockets, sessions], [[], []]);
  const offers = page.getByRole('group', { name: 'Questions to ask' }).getByRole('button');
  const first = await offers.first().textContent();
  await offers.first().click();
  await answered(page, 1);
  await offers.filter({ hasText: first }).waitFor({ state: 'detached' });
  assert.equal(await offers.count(), 3);

  await say(page, 'The roof of my shed came down.');
  await page.getByText('The script didn’t understand that.').waitFor();
  await page.goto(`${server.url}/chat/${crypto.randomUUID()}`);
  await page.getByRole('heading', { name: 'Nobody is here' }).waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a server that is killed and comes back: what was typed meanwhile is said once, and answered', async () => {
  const page = await member();
  await sitDown(page);
  await say(page, 'One.');
  await answered(page, 1);
  await yourTalks(page).getByText('One.').waitFor();
  await page.keyboard.type('Two, into');
  await server.kill();
  await page.getByText('trying again').waitFor();
  await page.keyboard.type(' the dark.\n');
  await page.locator('li.line.unsent').waitFor();
  await goTo(page, 'Talks');
  await yourTalks(page).getByRole('link', { name: /Tony Stark/ }).click();
  await page.locator('li.line.unsent').waitFor();
  await server.run();
  await answered(page, 2);
  const users = (await lines(page)).filter(([role]) => role === 'user').map(([, text]) => text);
  assert.deepEqual(users, ['One.', 'Two, into the dark.']);
  await page.reload();
  await until('the same after a reload', async () => (await lines(page)).length === 4);
  assert.deepEqual(page.faults.filter((fault) => !fault.startsWith('WebSocket connection')), []);
  await page.context().close();
});

test('a connection over which nothing comes is given up, and the first answer is told over the next one', async () => {
  const page = await member();
  let connections = 0;
  await page.routeWebSocket(/\/ws\//, (here) => {
    const there = here.connectToServer();
    connections += 1;
    const isDead = connections === 1;
    there.onMessage((text) => {
      if (!isDead || text.includes('"type":"connection"')) here.send(text);
    });
  });
  await page.clock.install();
  await page.reload();
  await sitDown(page);
  await say(page, 'Do you hear me?');
  await until('the answer on disk', () =>
    page.evaluate(async () => {
      const { items } = await (await fetch('/me/sessions')).json();
      return items[0]?.lines === 2;
    }),
  );
  assert.deepEqual(await lines(page), []);
  await page.clock.fastForward(10_000);
  await answered(page, 1);
  assert.equal((await lines(page)).length, 2);
  await page.context().close();
});

test('a line that is refused goes back to where it was written', async () => {
  const page = await member();
  await sitDown(page);
  const long = '€'.repeat(4_000);
  await say(page, long);
  await page.getByRole('alert').getByText('too long').waitFor();
  assert.equal(await box(page).inputValue(), long);
  await say(page, 'Short.');
  await answered(page, 1);
  assert.equal((await lines(page)).length, 2);
  await page.context().close();
});

test('lines that came too fast are said again one after another, each as often as it was refused', async () => {
  const page = await member();
  const heard = [];
  await page.routeWebSocket(/\/ws\//, (here) => {
    const tell = (frame) => here.send(JSON.stringify(frame));
    here.onMessage((text) => {
      const { id, content } = JSON.parse(text);
      heard.push(content);
      if (heard.length < 3) tell({ type: 'error', code: 'too_fast', message: 'Wait a moment.', retry_after: 1 });
      else tell({ type: 'echo', id, content, order: heard.length, role: 'user', timestamp: new Date().toISOString() });
    });
    tell({ type: 'connection', session_id: crypto.randomUUID(), character: 'Tony Stark' });
  });
  await page.reload();
  await sitDown(page);
  for (const text of ['One.', 'Two.', 'Three.']) await say(page, text);
  await until('all of them', async () => (await lines(page)).length === 3);
  assert.deepEqual(heard, ['One.', 'One.', 'One.', 'Two.', 'Three.']);
  await page.context().close();
});

test('older talks stay in the list when something is said, and empty ones hide none', async () => {
  const page = await member();
  const talk = (title, lines) => ({ id: crypto.randomUUID(), character_id: crypto.randomUUID(), character: 'Somebody', title, lines, updated_at: '2026-01-01T00:00:00Z' });
  const empty = Array.from({ length: 50 }, () => talk('', 0));
  const parts = {
    '': { items: empty, nextCursor: 'a' },
    a: { items: [talk('The first', 2)], nextCursor: 'b' },
    b: { items: [talk('The second', 2)], nextCursor: null },
  };
  await page.route(/\/me\/sessions\?(?!.*character)/, (route) =>
    route.fulfill({ json: parts[new URL(route.request().url()).searchParams.get('cursor') ?? ''] }),
  );
  await page.reload();
  const talks = yourTalks(page);
  await talks.getByText('The first').waitFor();
  await talks.getByRole('button', { name: 'Older talks' }).click();
  await talks.getByText('The second').waitFor();
  await sitDown(page);
  const asked = page.waitForResponse(/\/me\/sessions\?.*cursor=a/);
  await say(page, 'One more.');
  await asked;
  await answered(page, 1);
  assert.equal(await talks.getByText('The second').count(), 1);
  assert.equal(await talks.getByRole('button', { name: 'Older talks' }).count(), 0);

  // A search finds a talk that the list has not shown yet.
  await page.reload();
  await talks.getByText('The first').waitFor();
  await talks.getByRole('searchbox').fill('second');
  await talks.getByText('The second').waitFor();
  await page.context().close();
});

async function deleteTalk(page) {
  await page.getByRole('button', { name: /^This talk/ }).click();
  await press(page, 'Delete this talk');
  await page.getByRole('alertdialog').getByRole('button', { name: 'Delete' }).click();
}

test('who signed out and in again in one tab can go on in the other', async () => {
  const page = await member();
  await sitDown(page);
  await say(page, 'Remember this.');
  await answered(page, 1);
  const other = await page.context().newPage();
  await other.goto(`${server.url}/you`);
  await press(other, 'Sign out');
  await page.getByRole('heading', { level: 2, name: 'Sign in' }).waitFor();
  assert.equal(await page.getByText('Remember this.').count(), 0);
  await signIn(other, page.username);
  const talks = yourTalks(page);
  await deleteTalk(page);
  await talks.getByText('None yet.').waitFor();
  await page.context().close();
});

test('two tabs of one talk say the same', async () => {
  const page = await member();
  await sitDown(page);
  await say(page, 'Here is one tab.');
  await answered(page, 1);
  const other = await page.context().newPage();
  await other.goto(page.url());
  await other.getByText('Tony Stark is here', { exact: true }).waitFor();
  await say(other, 'And here the other.');
  await answered(page, 2);
  await answered(other, 2);
  assert.deepEqual(await lines(page), await lines(other));
  await page.context().close();
});

test('a wrong password is told, a talk is deleted, and who signs out is out', async () => {
  const page = await member();
  await sitDown(page);
  await say(page, 'Forget this.');
  await answered(page, 1);
  const talks = yourTalks(page);
  await deleteTalk(page);
  await talks.getByText('None yet.').waitFor();
  await goTo(page, 'You');
  await press(page, 'Sign out');
  await signIn(page, page.username, 'not the one');
  await page.getByRole('alert').waitFor();
  await signIn(page, page.username);
  await page.getByRole('button', { name: 'Sign out' }).waitFor();
  await goTo(page, 'Talks');
  await talks.getByText('None yet.').waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

/** The colour in the middle of a picture on the page. */
const colourOf = (picture) =>
  picture.first().evaluate(async (image) => {
    await image.decode();
    const sheet = new OffscreenCanvas(1, 1).getContext('2d');
    sheet.drawImage(image, image.naturalWidth / 2, image.naturalHeight / 2, 1, 1, 0, 0, 1, 1);
    return sheet.getImageData(0, 0, 1, 1).data.slice(0, 3).join();
  });

test('a talk is given another title, all that is kept is saved, and the account goes with everything', async () => {
  const page = await member();
  await sitDown(page);
  await say(page, 'What do you do about rust?');
  await answered(page, 1);
  const talks = yourTalks(page);
  await talks.getByText('rust').waitFor();
  await page.getByRole('button', { name: /^This talk/ }).click();
  // The sheet takes the focus a moment after it opens.
  await page.getByRole('dialog').and(page.locator(':focus-within')).waitFor();
  await page.getByLabel('Title of the talk').fill('<b>Rust</b> & other enemies');
  await page.getByLabel('Title of the talk').press('Enter');
  await talks.getByText('<b>Rust</b> & other enemies').waitFor();
  await page.reload();
  await talks.getByText('<b>Rust</b> & other enemies').waitFor();
  await goTo(page, 'You');
  const saving = page.waitForEvent('download');
  await page.getByRole('link', { name: 'Download your data' }).click();
  const saved = await saving;
  assert.equal(saved.suggestedFilename(), 'parlor-export.json');
  const kept = JSON.stringify(JSON.parse(await readFile(await saved.path(), 'utf8')));
  assert.ok(kept.includes('What do you do about rust?') && kept.includes(page.username));
  await page.getByRole('button', { name: 'Delete your account' }).click();
  const sure = page.getByRole('alertdialog');
  await sure.getByLabel('Your password').fill('not the one');
  await sure.getByRole('button', { name: 'Delete' }).click();
  await sure.getByRole('alert').waitFor();
  await sure.getByLabel('Your password').fill(PASSWORD);
  await sure.getByRole('button', { name: 'Delete' }).click();
  await sure.waitFor({ state: 'detached' });
  await signIn(page, page.username);
  await page.getByRole('alert').waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('somebody makes a character from a card, talks with them, changes and deletes them', async () => {
  const page = await member();
  const name = `Ada ${page.username}`;
  await goTo(page, 'Characters');
  await page.getByRole('button', { name: 'Make a character' }).click();
  const sheet = page.getByRole('dialog');
  await sheet.getByLabel('A character card').setInputFiles({ name: 'no.json', mimeType: 'application/json', buffer: Buffer.from('{}') });
  await sheet.getByText('no.json can’t be used').waitFor();
  await sheet.getByLabel('Name', { exact: true }).fill('Half');
  await page.keyboard.press('Escape');
  await press(page, 'Make a character');
  assert.equal(await sheet.getByLabel('Name', { exact: true }).inputValue(), 'Half', 'closing it throws nothing away');
  await sheet.getByLabel('A character card').setInputFiles({ name: 'ada.png', mimeType: 'image/png', buffer: card(name, [120, 160, 90]) });
  await sheet.getByText('Read from ada.png').waitFor();
  assert.equal(await sheet.getByLabel('Name', { exact: true }).inputValue(), name);
  await sheet.getByRole('button', { name: 'Create character' }).click();
  await sheet.waitFor({ state: 'detached' });
  await sitDown(page, name);
  await inTalk(page, 'Yours is the green one.').waitFor();
  const painted = cardOf(page, name).locator('img');
  // The cast knows of it within a second or two.
  await until('the picture of the card', async () => {
    await page.goto(`${server.url}/cards`);
    await painted.first().waitFor();
    return (await colourOf(painted)) === '120,160,90';
  });
  await sitDown(page, name);
  await say(page, 'One.');
  await answered(page, 1);
  const stranger = await member();
  await goTo(stranger, 'Characters');
  await cardOf(stranger, 'Tony Stark').waitFor();
  assert.equal(await cardOf(stranger, name).count(), 0, 'private is private');
  await goTo(page, 'Characters');
  await press(page, `Edit ${name}`);
  await until('what was written', async () => (await sheet.getByLabel('What they say first').inputValue()) !== '');
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Download as PNG' }).click()]);
  assert.match(download.suggestedFilename(), /^ada.*\.png$/);
  await sheet.getByLabel('What they say first').fill('Mine is the blue one.');
  await sheet.getByRole('button', { name: 'Save' }).click();
  await sheet.waitFor({ state: 'detached' });
  await page.getByRole('link', { name, exact: true }).click();
  // The talk that was begun before the change keeps its greeting, and a new one has the new greeting.
  await inTalk(page, 'Yours is the green one.').waitFor();
  await page.goto(page.url().replace(/\/[0-9a-f-]{36}$/, ''));
  await inTalk(page, 'Mine is the blue one.').waitFor();
  await goTo(page, 'Characters');
  await press(page, `Edit ${name}`);
  await press(page, 'Delete this character');
  await page.getByRole('alertdialog').getByRole('button', { name: 'Delete' }).click();
  await page.getByLabel('Whose characters').selectOption('Yours');
  await page.getByText('Drop your cards here').waitFor();
  assert.deepEqual([...page.faults, ...stranger.faults], []);
  await stranger.context().close();
  await page.context().close();
});

test('whoever has the address of an unlisted character meets them, and finds nothing of who made them', async () => {
  const page = await member({ permissions: ['clipboard-read', 'clipboard-write'] });
  const name = `Bo ${page.username}`;
  await goTo(page, 'Characters');
  await page.getByRole('button', { name: 'Make a character' }).click();
  const sheet = page.getByRole('dialog');
  await sheet.getByLabel('Name', { exact: true }).fill(name);
  await sheet.getByLabel('Who they are, and how they talk').fill('{{char}} keeps bees.');
  await sheet.getByLabel('What they say first').fill('Mind the bees, {{user}}.');
  await sheet.getByLabel('Anyone with the link').check();
  await sheet.getByRole('button', { name: 'Create character' }).click();
  await sheet.waitFor({ state: 'detached' });
  await press(page, `Edit ${name}`);
  await press(page, 'Copy');
  await sheet.getByText('Copied.').waitFor();
  await press(page, 'Close');
  const address = await page.evaluate(() => navigator.clipboard.readText());
  assert.match(address, /\/chat\/[0-9a-f-]{36}$/);
  await page.getByRole('link', { name: new RegExp(`^${name}`) }).click();
  await say(page, 'Good morning, bees.');
  await answered(page, 1);
  const own = page.url();
  assert.notEqual(own, address);

  const friend = await member();
  await friend.goto(own);
  await friend.getByRole('button', { name: `Sit down with ${name}` }).click();
  await inTalk(friend, `Mind the bees, ${friend.called}.`).waitFor();
  await friend.getByRole('heading', { level: 1, name }).waitFor();
  await friend.keyboard.type('Good day.\n');
  await friend.waitForURL(/\/chat\/[0-9a-f-]{36}\/[0-9a-f-]{36}$/);
  assert.ok(await box(friend).evaluate((element) => element === document.activeElement));

  await goTo(page, 'You');
  await press(page, 'Sign out');
  await page.getByLabel('Username').waitFor();
  await page.goto(address);
  await page.getByRole('heading', { level: 1, name }).waitFor();
  await signIn(page, friend.username);
  await box(page).waitFor();
  await goTo(page, 'Talks');
  await yourTalks(page).getByText('Good day.').waitFor();
  assert.equal(await page.getByText('Good morning, bees.').count(), 0);
  await goTo(page, 'Characters');
  await cardOf(page, 'Tony Stark').waitFor();
  assert.equal(await cardOf(page, name).count(), 0);
  await friend.context().close();
  await page.context().close();
});

test('a guest says ten lines without an account, and keeps them and what they were writing', async () => {
  const page = await visit(browser, `${server.url}/talks`, STRANGER);
  await sitDown(page, 'Ines Okafor');
  for (let said = 1; said <= 10; said += 1) {
    await page.getByText(`with ${11 - said} line`).waitFor();
    await say(page, `Number ${said}.`);
    await answered(page, said);
  }
  await page.getByText('used up').waitFor();
  await say(page, 'Number eleven.');
  await press(page, 'Keep this talk');
  await signUp(page, 'was-a-guest', 'Gus');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await page.getByText('Ines Okafor is here', { exact: true }).waitFor();
  assert.equal(await box(page).inputValue(), 'Number eleven.');
  await press(page, 'Say it');
  await answered(page, 11);

  const again = await visit(browser, `${server.url}/talks`, WITH_LIST);
  await sitDown(again, 'Bruno Tallow');
  await say(again, 'On another day.');
  await answered(again, 1);
  await box(again).fill('And then');
  await fromMenu(again, 'Keep this talk');
  await press(again, 'I have an account');
  await signIn(again, 'was-a-guest');
  await until('both talks', async () => (await yourTalks(again).getByRole('listitem').count()) === 2);
  await answered(again, 1);
  assert.equal(await box(again).inputValue(), 'And then');
  assert.deepEqual([...page.faults, ...again.faults], []);
  await Promise.all([page, again].map((one) => one.context().close()));
});

test('of a long talk a part is on the page, and every line is reached: by scrolling, by search and by its link', async () => {
  const page = await member({ permissions: ['clipboard-read', 'clipboard-write'] });
  await sitDown(page);
  await say(page, 'Żółw 我喜欢茶 was the first word.');
  await answered(page, 1);
  await lengthen(page, 90);
  await page.reload();
  const log = page.getByRole('log');
  const shown = (text) => log.getByText(text, { exact: true });
  await shown('Line 90.').waitFor();
  const seen = new Set();
  await until('the first line', async () => {
    const now = await lines(page);
    assert.ok(now.length <= 140, `${now.length} lines at once`);
    for (const [role, text] of now) if (role === 'user') seen.add(text);
    await log.evaluate((list) => list.scrollBy(0, -2_000));
    return now[0][1].startsWith('Żółw');
  });
  assert.equal(seen.size, 91);
  await press(page, 'To the latest');
  await shown('Line 90.').waitFor();

  await page.goto(`${server.url}/search?q=zołw 茶`);
  await page.getByRole('region', { name: 'Said in your talks' }).getByRole('link', { name: /^You/ }).waitFor();
  assert.deepEqual(await faultsOf(page, 'search'), []);
  await page.getByRole('region', { name: 'Said in your talks' }).getByRole('link', { name: /^You/ }).click();
  await page.locator('li.marked', { hasText: 'the first word' }).waitFor();
  const line = page.locator('li.line', { has: page.getByText('Line 9.', { exact: true }) });
  await line.getByRole('button', { name: 'More' }).click();
  await line.getByRole('button', { name: 'Copy a link' }).click();
  await page.goto(await page.evaluate(() => navigator.clipboard.readText()));
  await page.locator('li.marked', { hasText: 'Line 9.' }).waitFor();
  await say(page, 'Back at the end.');
  await shown('Back at the end.').waitFor();
  await goTo(page, 'Talks');
  await page.getByRole('searchbox', { name: 'Search your talks' }).fill('tomatoes');
  await page.keyboard.press('Enter');
  await page.getByRole('link', { name: 'Look for a character with these words' }).click();
  await cardOf(page, 'Ines Okafor').waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});
