// The page can be installed, and says so when the server is away.
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { chromium } from 'playwright-core';
import { browserPath, faultsOf, openBrowser, QUIET, Server, visit } from './support.mjs';

let server;
before(async () => {
  server = await Server.start(['friends'], [], QUIET);
});
after(() => server?.end());

test('Chromium finds the page installable', async (t) => {
  // Nothing can be installed from a private window, which is what other tests use.
  const profile = await mkdtemp(join(tmpdir(), 'parlor-profile-'));
  const context = await chromium.launchPersistentContext(profile, { executablePath: browserPath, args: ['--no-sandbox', '--disable-gpu'] });
  t.after(async () => {
    await context.close();
    await rm(profile, { recursive: true, force: true });
  });

  const page = await context.newPage();
  await page.goto(server.url);
  const devtools = await context.newCDPSession(page);
  const { url, errors } = await devtools.send('Page.getAppManifest');
  assert.deepEqual([url, errors], [`${server.url}/manifest.webmanifest`, []]);
  assert.deepEqual((await devtools.send('Page.getInstallabilityErrors')).installabilityErrors, []);
});

test('an open page and a new one say that the server is away, and come back with it; the worker stores nothing', async (t) => {
  const browser = await openBrowser();
  t.after(() => browser.close());
  const open = await visit(browser, `${server.url}/you`, { reducedMotion: 'reduce', viewport: { width: 390, height: 844 } });
  await open.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
  await open.reload();
  await open.getByRole('heading', { level: 1, name: 'You' }).waitFor();

  await server.kill();
  const fresh = await open.context().newPage();
  await fresh.goto(`${server.url}/worlds/friends/people`);
  await fresh.getByRole('heading', { name: 'The server is away' }).waitFor();
  assert.deepEqual(await faultsOf(fresh, 'away-new'), []);
  await open.getByText('The server is away.').waitFor();
  assert.deepEqual(await faultsOf(open, 'away-open'), []);

  await server.run();
  await fresh.getByRole('link', { name: /Ross/ }).first().waitFor();
  await open.getByText('The server is away.').waitFor({ state: 'hidden' });
  assert.deepEqual(await open.evaluate(async () => [await caches.keys(), await indexedDB.databases()]), [[], []]);
  assert.deepEqual(open.faults.filter((fault) => !fault.includes('WebSocket')), []);
});
