// A real server and a real browser for the tests.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';

const root = fileURLToPath(new URL('../..', import.meta.url));
const target = process.env.CARGO_TARGET_DIR ?? join(root, 'target');
export const binary = process.env.WEB_TEST_BINARY ?? join(target, 'debug', 'parlor');
export const browserPath = process.env.WEB_TEST_CHROMIUM ?? '/usr/bin/chromium';
/** Chromium without windows and their controls, which cost more than most tests' pages. */
const LEAN_BROWSER = '/usr/bin/chromium-headless-shell';
const isLong = (process.env.PARLOR_TEST_LONG ?? '0') !== '0';
/** Where screenshots go, for people to look at. An everyday run takes none. */
const pictures = process.env.WEB_TEST_PICTURES ?? (isLong ? join(target, 'web-pictures') : undefined);
/** The seed of every server's worlds, unless a test gives `--seed`. */
const seed = process.env.PARLOR_TEST_SEED ?? '7';
process.on('exit', (code) => {
  if (code !== 0) console.error(`the same dice again: PARLOR_TEST_SEED=${seed}`);
});

export const SIZES = [
  { width: 360, height: 740 },
  { width: 1280, height: 800 },
  { width: 2560, height: 1440 },
];
export const SCHEMES = ['light', 'dark'];

/** The sizes at which a view is checked. An everyday run takes the first two, and one where only colours differ. */
export const sizesFor = (scheme, sizes = SIZES) => (isLong ? sizes : sizes.slice(scheme === 'light' ? 0 : 1, 2));

/** Long enough for anything that should happen soon, beside other tests too. */
export const SOON_MS = 60_000;

/** Waits until `condition` returns a value. On timeout, says what it was waiting for. */
export async function until(what, condition, ms = SOON_MS) {
  const end = Date.now() + ms;
  for (;;) {
    const found = await condition();
    if (found) return found;
    if (Date.now() > end) throw new Error(`waited ${ms} ms for ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

async function freePort() {
  const server = createServer();
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  server.close();
  await once(server, 'close');
  return port;
}

/** For a server whose worlds start nothing for viewers, so that every line comes from the test. */
export const QUIET = { PARLOR_WHEN_WATCHED: 'replay' };

/** No test looks for the models that this machine happens to serve. */
const NO_LOCAL_MODELS = { PARLOR_LLM_LOCAL__OLLAMA: 'none', PARLOR_LLM_LOCAL__LM_STUDIO: 'none', PARLOR_LLM_LOCAL__LLAMA_CPP: 'none' };

/** A server of this checkout on a port and a folder of its own. */
export class Server {
  static async start(worlds = ['friends'], args = [], env = {}) {
    if (!existsSync(binary)) throw new Error(`${binary} is missing: make build`);
    const server = new Server();
    server.folder = await mkdtemp(join(tmpdir(), 'parlor-web-'));
    server.port = await freePort();
    server.args = ['up', ...worlds, '--quiet', ...args];
    server.env = { ...process.env, ...NO_LOCAL_MODELS, PARLOR_SEED: seed, ...env };
    await server.run();
    return server;
  }

  get url() {
    return `http://127.0.0.1:${this.port}`;
  }

  async run() {
    const args = [...this.args, '--listen', `127.0.0.1:${this.port}`, '--data-dir', this.folder];
    this.process = spawn(binary, args, { cwd: root, env: this.env, stdio: ['ignore', 'pipe', 'pipe'] });
    this.log = '';
    for (const stream of [this.process.stdout, this.process.stderr]) {
      stream.on('data', (bytes) => (this.log = (this.log + bytes).slice(-20_000)));
    }
    await until(`the server (it said: ${this.log})`, async () => {
      if (this.process.exitCode !== null) throw new Error(`the server ended: ${this.log}`);
      return fetch(`${this.url}/ready`).then((answer) => answer.ok, () => false);
    });
  }

  /** Kills it as a crash would. */
  async kill() {
    if (this.process.exitCode === null && this.process.signalCode === null) {
      this.process.kill('SIGKILL');
      await once(this.process, 'exit');
    }
  }

  async end() {
    await this.kill();
    await rm(this.folder, { recursive: true, force: true });
  }

  async post(path, body = {}) {
    const answer = await fetch(this.url + path, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
    return answer.json();
  }

  async get(path) {
    const answer = await fetch(this.url + path);
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
    return answer.json();
  }

  start(wish = {}, world = 'friends') {
    return this.post(`/api/worlds/${world}/conversations`, wish);
  }
}

/** When the page's own fonts arrive: in time, after the page has been drawn, or never. */
export const FONTS = ['in time', 'late', 'never'];
/** A page that is drawn by then does without them. */
const LATE_MS = 1_000;

/** Makes fonts arrive this way for the pages of this context. */
export async function bringFonts(context, how) {
  if (how === 'in time') return;
  await context.route(/\.woff2$/, async (route) => {
    if (how === 'never') return route.abort();
    await new Promise((resolve) => setTimeout(resolve, LATE_MS));
    // The page may be closed by now.
    await route.continue().catch(() => {});
  });
}

/** `textPx` is the size of text that the reader has set in the browser. With `keeps` it keeps pages that were left, as
 * people's browsers do. */
export async function openBrowser({ textPx = 16, keeps = false } = {}) {
  if (!existsSync(browserPath)) {
    throw new Error(`no browser at ${browserPath}: apt-get install chromium, or set WEB_TEST_CHROMIUM`);
  }
  const isLean = !keeps && !process.env.WEB_TEST_CHROMIUM && existsSync(LEAN_BROWSER);
  return chromium.launch({
    executablePath: isLean ? LEAN_BROWSER : browserPath,
    args: ['--no-sandbox', '--disable-gpu', '--no-first-run', '--disable-background-networking', `--blink-settings=defaultFontSize=${textPx}`],
    ignoreDefaultArgs: keeps ? ['--disable-back-forward-cache'] : [],
  });
}

/** A page that fails the test when a script of it fails or its policy refuses something. */
export async function visit(browser, url, options = {}) {
  const context = await browser.newContext({ viewport: SIZES[1], colorScheme: 'light', ...options });
  context.setDefaultTimeout(SOON_MS);
  const page = await context.newPage();
  page.faults = [];
  page.on('pageerror', (error) => page.faults.push(error.message));
  page.on('console', (message) => {
    if (message.type() === 'error' && !/Failed to load resource|ERR_|unknown error occurred when fetching the script/.test(message.text())) {
      page.faults.push(message.text());
    }
  });
  const answer = await page.goto(url);
  if (!(await page.locator('#app').count())) {
    throw new Error(`this binary has no web page (${answer.status()}): make web, then build it again`);
  }
  return page;
}

export const lines = (page) => page.locator('.transcript .line');
export const live = (page) => page.locator('.mark.live').waitFor();

/** Shows any lines that are waiting to be read: tests read faster than people. */
export const catchUp = (page) => page.locator('.transcript .skip').evaluate((button) => button.click());

/** Waits until every face that is in view has its portrait. */
export const drawn = (page) =>
  until('the portraits', () =>
    page.evaluate(() => [...document.querySelectorAll('.face')].every((face) => face.querySelector('img')?.complete)),
  );

/** Ids of the lines on the page. */
export const lineIds = (page) => page.locator('li.line').evaluateAll((all) => all.map((line) => line.id));

const axe = await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** Longer animations are the stage's ambient motion, and are not waited for. */
const FADE_MS_MAX = 1_000;

/** The problems with a view as it stands: accessibility and overflow. Also takes a screenshot. */
export async function faultsOf(page, name) {
  // Elements sized by the window's width catch up a few frames after a resize.
  const wide = await page.evaluate(async (ms) => {
    const end = performance.now() + ms;
    for (let frame = 0; ; frame++) {
      const wide = document.documentElement.scrollWidth - innerWidth;
      if ((frame >= 2 && wide <= 0) || performance.now() > end) return wide;
      await new Promise((done) => requestAnimationFrame(done));
    }
  }, 5_000);
  // Elements that are still fading in have less contrast than they will end up with.
  await page.evaluate((ms) => {
    const ending = document.getAnimations().filter((one) => one.playState === 'running' && one.effect.getComputedTiming().endTime <= ms);
    return Promise.race([Promise.allSettled(ending.map((one) => one.finished)), new Promise((done) => setTimeout(done, 5 * ms))]).then(() => {});
  }, FADE_MS_MAX);
  // An absolutely positioned element that its scrolling region doesn't contain makes the whole page longer.
  const loose = await page.evaluate(() =>
    [...document.querySelectorAll('body *')]
      .filter((region) => /auto|scroll/.test(getComputedStyle(region).overflowY))
      .flatMap((region) => [...region.querySelectorAll('*')].filter((part) => getComputedStyle(part).position === 'absolute' && !region.contains(part.offsetParent)))
      .map((part) => part.outerHTML.slice(0, 120)),
  );
  // The page's content security policy blocks injected scripts, but doesn't apply to the test's own evaluation.
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(`${axe}; true`);
  const check = () => page.evaluate(async () => (await globalThis.axe.run(document, { resultTypes: ['violations'] })).violations);
  let violations = await check();
  // A live page changes during the check, which may then pair an old text colour with a new background. A real fault is found again.
  for (let again = 0; again < 2 && violations.length && violations.every(({ id }) => id === 'color-contrast'); again++) {
    violations = await check();
  }
  await picture(page, name);
  return [
    ...(wide > 0 ? [`${name}: ${wide} px wider than the window`] : []),
    ...loose.slice(0, 3).map((part) => `${name}: sticks out of the region that scrolls it: ${part}`),
    ...violations.map(({ id, nodes }) => `${name}: ${id}: ${nodes.slice(0, 3).map((node) => node.html.slice(0, 120) + ' ' + node.failureSummary).join(' | ')}`),
  ];
}

export async function picture(page, name) {
  if (!pictures) return;
  await mkdir(pictures, { recursive: true });
  await page.screenshot({ path: join(pictures, `${name}.png`) });
}

/** Writes a world file and returns its path. */
export async function worldFile(name, text) {
  const folder = await mkdtemp(join(tmpdir(), 'parlor-world-'));
  const path = join(folder, `${name}.toml`);
  await writeFile(path, text);
  return path;
}
