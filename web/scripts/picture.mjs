// Takes the README's picture from a running server: `node scripts/picture.mjs`, after `make build`.
import { fileURLToPath } from 'node:url';
import { drawn, lines, openBrowser, QUIET, Server, until, visit } from '../tests/support.mjs';

const PICTURE = fileURLToPath(new URL('../../docs/images/page.png', import.meta.url));
const LINES_SHOWN = 3;

const server = await Server.start(['friends'], ['--no-start', '--seed=77'], QUIET);
const browser = await openBrowser();
try {
  const page = await visit(browser, server.url, { viewport: { width: 1280, height: 720 } });
  await page.locator('.mark.live').waitFor();
  await server.start({ from: 'ross', to: 'rachel', topic: 'the rent', message: 'You have the depth of a saucer, Rachel. You spoiled brat!' });
  await page.getByRole('list', { name: 'Quarrels' }).waitFor();
  await until('some lines', async () => (await lines(page).count()) >= LINES_SHOWN);
  await drawn(page);
  await page.screenshot({ path: PICTURE });
} finally {
  await browser.close();
  await server.end();
}
