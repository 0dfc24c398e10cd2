// Draws the icons of the installed page from src/design/mark.svg, into public/.
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { openBrowser } from '../tests/support.mjs';

const mark = await readFile(new URL('../src/design/mark.svg', import.meta.url), 'utf8');
/** A phone cuts its own shape out of a maskable icon, so that one has the mark's colour all around. */
const MASKABLE = 'padding: 12%; background: #14261f';

const browser = await openBrowser();
for (const [name, side, style] of [
  ['icon-192', 192, ''],
  ['icon-512', 512, ''],
  ['icon-maskable', 512, MASKABLE],
]) {
  const page = await browser.newPage({ viewport: { width: side, height: side } });
  await page.setContent(`<body style="margin: 0; ${style}">${mark}</body>`);
  await page.screenshot({ path: fileURLToPath(new URL(`../public/${name}.png`, import.meta.url)), omitBackground: true });
}
await browser.close();
