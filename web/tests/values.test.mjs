// A player's values, in the tavern of the example game.
import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { agree, answered, doWithLast, fromMenu, lines, newcomer, press, say, sitDown } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server } from './support.mjs';

const TAVERN = await readFile(new URL('../../examples/game/tavern.toml', import.meta.url), 'utf8');

/** Buys an ale in a world with this text. */
async function buyAnAle(t, world) {
  const directory = await mkdtemp(join(tmpdir(), 'tavern-'));
  t.after(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, 'tavern.toml'), world);
  const server = await Server.start([join(directory, 'tavern.toml')], [], QUIET);
  t.after(() => server.end());
  const browser = await openBrowser();
  t.after(() => browser.close());
  const page = await newcomer(browser, server, { viewport: { width: 390, height: 664 } });
  const values = page.getByRole('list', { name: 'Your values' }).getByRole('listitem');
  const shows = (text) => values.filter({ hasText: text }).waitFor();

  await sitDown(page, 'Maud');
  await shows('coins 6');
  assert.deepEqual(await values.allTextContents(), ['ales for bram 0', 'coins 6', 'has room no']);

  await say(page, 'An ale for Bram, please.');
  await answered(page, 1);
  await shows('coins 5');
  assert.deepEqual(await faultsOf(page, 'values'), []);
  return { page, shows };
}

test('the page follows the values when a sale is deleted, and offers saves in place of branches', async (t) => {
  const { page, shows } = await buyAnAle(t, TAVERN.replace('players_only_play = true', 'access = "session"'));

  await doWithLast(page, 'Save or load');
  await press(page, 'Save');
  await page.getByRole('list', { name: 'Your saves' }).getByText('2 lines, saved').waitFor();
  assert.deepEqual(await faultsOf(page, 'values-saves'), []);
  await press(page, 'Close');
  assert.equal(await page.getByRole('button', { name: 'Branch off here' }).count(), 0);

  await press(page, 'Delete this line');
  await agree(page, 'Delete');
  await shows('coins 6');

  await fromMenu(page, 'Save or load');
  await press(page, 'Load');
  await agree(page, 'Load');
  await shows('coins 5');
  await answered(page, 1);
  assert.equal((await lines(page)).length, 2);
  assert.deepEqual(page.faults, []);
});

test('where players only play, the page offers nothing that edits', async (t) => {
  const { page } = await buyAnAle(t, TAVERN);
  const edits = /Another answer|instruction|Continue|Edit|Branch|Delete|Memory|Seats|Leave the table|note/;

  await doWithLast(page, 'Copy');
  assert.equal(await page.getByRole('main').getByRole('button', { name: edits }).count(), 0);

  await press(page, 'This talk');
  await page.getByRole('heading', { name: 'As a file' }).waitFor();
  assert.equal(await page.getByRole('dialog').locator('input, textarea, select').count(), 0);
  assert.deepEqual(await faultsOf(page, 'played-talk'), []);
});
