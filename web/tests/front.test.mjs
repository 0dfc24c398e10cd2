// What a visitor finds at the address that the server prints, whatever its worlds are.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { PASSWORD } from './guest.mjs';
import { binary, faultsOf, openBrowser, picture, Server, SIZES } from './support.mjs';

const run = promisify(execFile);
/** By then, everything that the page polls has been fetched once more. */
const AGAIN_MS = 61_000;

let browser;
let server;
before(async () => {
  browser = await openBrowser();
});
after(async () => {
  await browser?.close();
  await server?.end();
});

/** Replaces the previous server with one that has these worlds. */
async function serve(...worlds) {
  await server?.end();
  server = await Server.start(worlds);
}

/** Opens a page, and collects the errors in its console. */
async function open(url) {
  const context = await browser.newContext({ viewport: SIZES[1], reducedMotion: 'reduce' });
  const page = await context.newPage();
  page.complaints = [];
  page.on('console', (message) => message.type() === 'error' && page.complaints.push(message.text()));
  page.on('pageerror', (error) => page.complaints.push(error.message));
  page.on('response', (answer) => answer.status() >= 400 && page.complaints.push(`${answer.status()} ${answer.url()}`));
  await page.clock.install();
  await page.goto(url);
  return page;
}

/** Lets the page finish its requests, and takes a screenshot. */
async function settle(page, name) {
  await page.clock.fastForward(AGAIN_MS);
  await page.evaluate(() => fetch('/health'));
  await picture(page, `front-${name}`);
}

/** Makes an account and signs in with it, as the form would. */
const signUp = (page, username) =>
  page.evaluate(async (account) => {
    for (const path of ['/register', '/session']) {
      await fetch(path, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(account) });
    }
  }, { username, password: PASSWORD });

const menu = (page) => page.getByRole('navigation', { name: 'Pages' }).getByRole('link');
const title = (page, name) => page.getByRole('heading', { level: 1, name }).waitFor();

/** Creates a world file with `parlor new`, and a copy that requires signing in. */
async function newWorlds() {
  const folder = await mkdtemp(join(tmpdir(), 'parlor-new-'));
  await run(binary, ['new', 'teahouse'], { cwd: folder });
  const teahouse = join(folder, 'teahouse.toml');
  const text = await readFile(teahouse, 'utf8');
  const cellar = join(folder, 'cellar.toml');
  await writeFile(cellar, text.replace(/^name = .*\n^title = .*/m, 'name = "cellar"\ntitle = "Cellar"\naccess = "session"'));
  return { teahouse, cellar };
}

test('a single world is the front page: live, without errors, and with only the menu entries that apply', async () => {
  const { teahouse, cellar } = await newWorlds();
  const fronts = [
    { world: 'friends', name: 'Central Perk', shows: ['.stage .person', '.transcript .line'] },
    { world: 'hogwarts', name: 'Hogwarts', shows: ['.places .place', '.transcript .scene'] },
    { world: 'chatter', name: 'Chatter', shows: ['.street .person', '.transcript .line'] },
    { world: teahouse, name: 'Teahouse', shows: ['.stage .person', '.transcript .line'] },
    { world: cellar, name: 'Cellar', shows: ['.wall .person'] },
    { world: 'companions', name: 'Companions', shows: ['.wall .person', '.introductions button'], signsUp: true },
    { world: 'chatlings', name: 'Chatlings', shows: ['.now .column'], signsUp: true },
  ];
  for (const { world, name, shows, signsUp } of fronts) {
    await serve(world);
    const page = await open(server.url);
    await title(page, name);
    await page.getByRole('banner').getByText('A house full of characters.').waitFor();
    for (const part of shows) await page.locator(part).first().waitFor();
    const [{ talk }] = (await server.get('/api/worlds')).items;
    const entries = await menu(page).allInnerTexts();
    assert.equal(entries.includes('Talks'), talk !== null, name);
    assert.doesNotMatch(await page.locator('body').innerText(), /access =|parlor (up|run)/, name);
    await settle(page, name);
    if (signsUp) {
      await signUp(page, 'marla');
      await page.reload();
      await title(page, name);
      await settle(page, `${name}-inside`);
    }
    assert.deepEqual(page.complaints, [], name);
    await page.context().close();
  }
});

test('a server with several worlds shows a live preview of each, and all share one frame', async () => {
  await serve('companions', 'friends', 'hogwarts', 'chatlings');
  const page = await open(server.url);
  await title(page, 'A house full of characters.');
  assert.deepEqual(await menu(page).allInnerTexts(), ['Home', 'Characters', 'Talks', 'You', 'Server']);
  for (const name of ['Central Perk', 'Hogwarts']) await page.locator('.window', { hasText: name }).getByText('Live', { exact: true }).waitFor();
  const problems = await faultsOf(page, 'home');
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.setViewportSize(SIZES[0]);
  await page.goto(`${server.url}/worlds`);
  await page.waitForURL(`${server.url}/`);
  await page.getByRole('button', { name: 'Open Chatter' }).waitFor();
  problems.push(...(await faultsOf(page, 'worlds')));
  for (const name of ['Hogwarts', 'Central Perk', 'Chatlings', 'Companions']) {
    await menu(page).getByText('Home').click();
    await page.getByRole('link', { name: new RegExp(`: ${name}$`) }).click();
    await title(page, name);
    assert.deepEqual(await page.getByRole('navigation', { name: 'This world' }).getByRole('link').allInnerTexts(), ['Now', 'Cast', 'Past', 'About']);
  }
  await page.locator('.wall .person').first().waitFor();
  problems.push(...(await faultsOf(page, 'wall')));
  await page.locator('.wall').getByRole('link', { name: 'Ines Okafor' }).click();
  await page.getByRole('button', { name: 'Talk with them' }).click();
  await page.waitForURL('**/chat/**');
  for (const [path, name] of [['/chatroom', 'Chatlings'], ['/worlds/companions/bonds', 'What is said here is private'], ['/conversations', 'Conversations']]) {
    await page.goto(server.url + path);
    await title(page, name);
  }
  assert.deepEqual([...problems, ...page.complaints], []);
  await page.context().close();
});
