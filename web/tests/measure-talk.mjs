// What a long talk costs: node tests/measure-talk.mjs [LINES]. Not a test; it prints figures for people.
import { answered, box, lengthen, newcomer, press, say, sitDown, UNHURRIED } from './guest.mjs';
import { openBrowser, Server } from './support.mjs';

const LINES = Number(process.argv[2] ?? 5_000);
const TEXT = 'The quick brown fox jumps over the lazy dog, and then it does so once more, to be sure. '.repeat(2);

const [server, browser] = await Promise.all([Server.start(['companions'], [], UNHURRIED), openBrowser()]);
const page = await newcomer(browser, server);
const devtools = await page.context().newCDPSession(page);
await devtools.send('Performance.enable', { timeDomain: 'threadTicks' });
const busyMs = async () => 1_000 * (await devtools.send('Performance.getMetrics')).metrics.find(({ name }) => name === 'TaskDuration').value;

/** The main thread's CPU time per keystroke: script, style, layout and paint. */
async function typing(where) {
  await box(page).fill('');
  const before = await busyMs();
  await page.keyboard.type(TEXT, { delay: 30 });
  const each = ((await busyMs()) - before) / TEXT.length;
  console.log(`${where}: ${each.toFixed(1)} ms a key, ${await page.locator('li.line').count()} lines on the page`);
}

async function timed(what, act) {
  const begun = performance.now();
  await act();
  console.log(`${what}: ${Math.round(performance.now() - begun)} ms`);
}

try {
  await sitDown(page);
  await say(page, 'The first line.');
  await answered(page, 1);
  await typing('a new talk');
  await lengthen(page, LINES / 2 - 1);
  const log = page.getByRole('log');
  await timed(`opening ${LINES} lines`, () => page.reload().then(() => answered(page, 1)));
  await typing('at their end');
  await log.evaluate((list) => list.scrollBy(0, -500));
  await timed('to the beginning', () => press(page, 'To the beginning').then(() => log.getByText('The first line.').first().waitFor()));
  await typing('at their beginning, all loaded');
  await timed('a line said from there', () => say(page, 'The last line.').then(() => page.locator('li.said', { hasText: 'The last line.' }).first().waitFor()));
} finally {
  await Promise.all([browser.close(), server.end()]);
}
