// How long moving in from SillyTavern takes: node tests/measure-move.mjs [CARDS] [CHATS]. Not a test; it prints figures for people.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { card } from './card.mjs';
import { goTo, newcomer, press } from './guest.mjs';
import { openBrowser, Server } from './support.mjs';

const CARDS = Number(process.argv[2] ?? 2_000);
const CHATS = Number(process.argv[3] ?? 5_000);
const LINES = 40;
/** How many of the first and of the last chats are compared. */
const SAMPLE = 200;

const prose = (bytes) => 'The keeper climbs the “old” lighthouse, and tells a visitor about the weather.\n'.repeat(bytes / 80);
const median = (times) => times.toSorted((a, b) => a - b)[times.length >> 1].toFixed(1);

/** Each card has 5 kB of text and a picture of 720 kB. Each chat has 40 lines of 600 bytes. */
async function writeFolder(folder) {
  await mkdir(join(folder, 'characters'), { recursive: true });
  for (let number = 0; number < CARDS; number += 1) {
    await writeFile(join(folder, 'characters', `${number}.png`), card(`Keeper ${number}`, null, [400, 600], { description: prose(5_000) }));
    await mkdir(join(folder, 'chats', `${number}`), { recursive: true });
  }

  for (let number = 0; number < CHATS; number += 1) {
    const rows = Array.from({ length: LINES }, (_, line) => ({
      name: line % 2 ? 'Vex' : `Keeper ${number % CARDS}`,
      is_user: line % 2 === 1,
      mes: `${number}.${line} ${prose(600)}`,
      send_date: new Date(Date.UTC(2024, 0, 1, number, line)).toISOString(),
    }));
    await writeFile(join(folder, 'chats', `${number % CARDS}`, `Chat ${number}.jsonl`), [{ chat_metadata: {} }, ...rows].map((row) => JSON.stringify(row)).join('\n'));
  }
}

const [server, browser] = await Promise.all([Server.start(['companions']), openBrowser()]);
try {
  const folder = join(server.folder, 'default-user');
  await writeFolder(folder);
  const page = await newcomer(browser, server, { serviceWorkers: 'block' });
  await goTo(page, 'Characters');
  await page.evaluate(() => performance.setResourceTimingBufferSize(100_000));

  const began = performance.now();
  await page.getByLabel('Import a folder').setInputFiles(folder, { timeout: 0 });
  await page.getByText(/^Found/).waitFor({ timeout: 0 });
  await press(page, 'Import');
  const outcome = await page.getByText(/^Imported [\d,]+ characters/).innerText({ timeout: 0 });
  console.log(`${outcome} It took ${Math.round((performance.now() - began) / 1_000)} s.`);

  const times = await page.evaluate(() => performance.getEntriesByType('resource').filter(({ name }) => name.includes('/sessions/import')).map(({ duration }) => duration));
  console.log(`One of the first chats took ${median(times.slice(0, SAMPLE))} ms, and one of the last ${median(times.slice(-SAMPLE))} ms.`);
} finally {
  await browser.close();
  await server.end();
}
