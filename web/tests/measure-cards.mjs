// What a large collection costs: node tests/measure-cards.mjs [CARDS]. Not a test; it prints figures for people.
import { readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { card } from './card.mjs';
import { goTo, newcomer } from './guest.mjs';
import { openBrowser, Server } from './support.mjs';

const CARDS = Number(process.argv[2] ?? 2_000);
const ROUNDS = 5;

const prose = (bytes) => '{{char}} keeps the “old” lighthouse, and tells {{user}} about the weather.\n'.repeat(bytes / 80);

/** 50 kB of text, half of it in a lorebook, and a picture of 720 kB. */
function numberedCard(number) {
  const entries = Array.from({ length: 25 }, (_, at) => ({ keys: [`place${at}`, `thing${at}`], content: prose(1_000), extensions: { position: 1 } }));
  const fields = { description: prose(20_000), first_mes: prose(5_000), tags: [`tag${number % 90}`, 'sea'], character_book: { entries } };
  return card(`Keeper ${number}`, null, [400, 600], fields);
}

async function medianMs(work, prepare = () => undefined) {
  const times = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    await prepare();
    const began = performance.now();
    await work();
    times.push(performance.now() - began);
  }
  return Math.round(times.sort((a, b) => a - b)[ROUNDS >> 1]);
}

async function reportStart(what) {
  const ms = await medianMs(() => server.run(), () => server.kill());
  const [, kib] = /VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${server.process.pid}/status`, 'utf8'));
  console.log(`start ${what}: ${ms} ms, ${kib >> 10} MiB of memory`);
}

const [server, browser] = await Promise.all([Server.start(['companions']), openBrowser()]);
try {
  await reportStart('without cards');
  const folder = join(server.folder, 'cards');
  await mkdir(folder);
  for (let number = 0; number < CARDS; number += 1) await writeFile(join(folder, `${number}.png`), numberedCard(number));

  const page = await newcomer(browser, server, { serviceWorkers: 'block' });
  await goTo(page, 'Characters');
  const began = performance.now();
  await page.getByLabel('Import a folder').setInputFiles(folder);
  const outcome = await page.getByText(/Imported [\d,]+ characters/).innerText({ timeout: 0 });
  console.log(`${outcome} It took ${Math.round((performance.now() - began) / 1_000)} s.`);
  await page.goto('about:blank');
  await reportStart(`with ${CARDS} cards`);

  const devtools = await page.context().newCDPSession(page);
  const firstScreenMs = await medianMs(
    async () => {
      await page.goto(`${server.url}/cards`);
      await page.waitForFunction(() => document.images.length > 0 && [...document.images].every((image) => image.complete || image.y > innerHeight));
    },
    () => devtools.send('Network.clearBrowserCache'),
  );
  await page.waitForLoadState('networkidle');
  const bytes = await page.evaluate(() => performance.getEntries().reduce((sum, { transferSize = 0 }) => sum + transferSize, 0));
  console.log(`the first screen with its pictures: ${firstScreenMs} ms, ${Math.round(bytes / 1_000)} kB`);

  for (const words of ['keeper 19', 'tag7', 'weather', 'nowhere', 'маяк']) {
    const ms = await medianMs(() => page.evaluate((q) => fetch(`/api/characters/search?limit=24&q=${q}`).then((answer) => answer.text()), words));
    console.log(`a search for “${words}”: ${ms} ms`);
  }
} finally {
  await browser.close();
  await server.end();
}
