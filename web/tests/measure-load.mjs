// Measures how the pages of a running server load on a slow phone with an empty cache:
//
//     node tests/measure-load.mjs http://127.0.0.1:8000/ http://127.0.0.1:8000/worlds/friends
//
// The connection has 1.6 Mb/s and a 150 ms round trip, and the processor is slowed four times. It prints when the
// first content is painted, and when and after how many bytes the first line of a character is on the page.
import { openBrowser } from './support.mjs';

const LINE = { offline: false, latency: 150, downloadThroughput: 1_600_000 / 8, uploadThroughput: 750_000 / 8 };
/** Selects a character's line or introduction. */
const FIRST_LINE = '.transcript .speech, .window .by, .introductions .speech, .portrait .speech, .now .column .speech';

function watch(selector) {
  window.shift = 0;
  new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) window.shift += entry.value;
  }).observe({ type: 'layout-shift', buffered: true });
  new MutationObserver(() => {
    if (document.querySelector(selector)) window.lineAt ??= performance.now();
  }).observe(document, { childList: true, subtree: true });
}

function found() {
  const entries = [...performance.getEntriesByType('navigation'), ...performance.getEntriesByType('resource')];
  // Fonts count no matter when they loaded.
  const before = entries.filter(({ name, responseEnd }) => responseEnd <= window.lineAt || name.endsWith('.woff2'));
  return {
    paint: performance.getEntriesByName('first-contentful-paint')[0].startTime,
    line: window.lineAt,
    bytes: before.reduce((sum, { transferSize }) => sum + transferSize, 0),
    requests: before.length,
    shift: window.shift,
  };
}

const browser = await openBrowser();
for (const url of process.argv.slice(2)) {
  const context = await browser.newContext({ viewport: { width: 390, height: 844 } });
  const page = await context.newPage();
  const devtools = await context.newCDPSession(page);
  await devtools.send('Network.enable');
  await devtools.send('Network.emulateNetworkConditions', LINE);
  await devtools.send('Emulation.setCPUThrottlingRate', { rate: 4 });
  await page.addInitScript(watch, FIRST_LINE);
  await page.goto(url, { waitUntil: 'commit' });
  await page.locator(FIRST_LINE).first().waitFor();
  await page.waitForTimeout(2_000);
  const { paint, line, bytes, requests, shift } = await page.evaluate(found);
  const seconds = (ms) => `${(ms / 1000).toFixed(2)} s`;
  console.log(`${url}\n  first content ${seconds(paint)}; first line ${seconds(line)}, after ${(bytes / 1000).toFixed(0)} kB in ${requests} requests; layout shift ${shift.toFixed(3)}`);
  await context.close();
}
await browser.close();
