// A player's values, in the tavern of the example game.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { answered, doWithLast, newcomer, press, say, sitDown } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server } from './support.mjs';

const TAVERN = fileURLToPath(new URL('../../examples/game/tavern.toml', import.meta.url));

test('the page shows the values that are not hidden, and follows them when a sale is deleted', async (t) => {
  const server = await Server.start([TAVERN], [], QUIET);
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

  await doWithLast(page, 'Delete this line');
  await press(page, 'Delete');
  await shows('coins 6');
});
