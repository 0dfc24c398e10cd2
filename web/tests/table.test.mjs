// Talks and the room at every size and in both themes: readable, reachable, and with no overflow.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { answered, cardOf, goTo, newcomer, say, sitDown } from './guest.mjs';
import { bringFonts, drawn, faultsOf, openBrowser, picture, SCHEMES, Server, sizesFor, until, visit } from './support.mjs';

let server;
let browser;
before(async () => {
  server = await Server.start(['companions']);
  browser = await openBrowser();
});
after(async () => {
  await browser?.close();
  await server?.end();
});

/** Checks the page as it stands, at every size. */
async function looks(page, name, scheme) {
  const problems = [];
  for (const size of sizesFor(scheme)) {
    await page.setViewportSize(size);
    problems.push(...(await faultsOf(page, `${name}-${scheme}-${size.width}`)));
  }
  return problems;
}

for (const scheme of SCHEMES) {
  test(`talks by ${scheme}: no violation of accessibility, nothing sticks out`, async () => {
    const options = { colorScheme: scheme, reducedMotion: 'reduce' };
    const visitor = await visit(browser, `${server.url}/you`, options);
    await visitor.getByRole('button', { name: 'Sign in' }).waitFor();
    const problems = await looks(visitor, 'sign-in', scheme);
    await visitor.context().close();
    const page = await newcomer(browser, server, options);
    problems.push(...(await looks(page, 'talks', scheme)));
    await goTo(page, 'Characters');
    await cardOf(page, 'Tony Stark').waitFor();
    problems.push(...(await looks(page, 'characters', scheme)));
    await page.getByRole('button', { name: 'Make a character' }).click();
    await page.getByRole('dialog').waitFor();
    problems.push(...(await looks(page, 'make', scheme)));
    await page.keyboard.press('Escape');
    await sitDown(page);
    await say(page, 'Good evening. Is the armour always this loud, or only when there are guests in the house?');
    await answered(page, 1);
    await drawn(page);
    problems.push(...(await looks(page, 'talk', scheme)), ...page.faults);
    assert.deepEqual(problems, []);
    await page.context().close();
  });
}

/** Phones with and without an on-screen keyboard, tablets and desktops, in portrait and landscape. */
const WINDOWS = [
  [320, 568], [320, 300], [390, 844], [390, 430], [568, 320], [740, 360], [740, 190],
  [768, 1024], [820, 1180], [832, 500], [1024, 768], [1024, 420], [1090, 700], [1280, 400], [1920, 1080],
];

/** Which parts of the text box and its button can't be tapped, and in which direction the page overflows the window. */
const hidden = (page) =>
  page.evaluate(() => {
    const parts = [document.querySelector('textarea'), document.querySelector('.compose button[type=submit]')];
    const covered = parts.filter((part) => {
      const { left, right, top, bottom } = part.getBoundingClientRect();
      const points = [[left + 3, top + 3], [right - 3, bottom - 3], [(left + right) / 2, (top + bottom) / 2]];
      return !points.every(([x, y]) => part.contains(document.elementFromPoint(x, y)));
    });
    const { scrollWidth, scrollHeight } = document.documentElement;
    const said = document.querySelector('.scroll');
    const below = said.scrollHeight - said.clientHeight - said.scrollTop;
    return [
      ...covered.map((part) => part.tagName),
      ...(scrollWidth > innerWidth ? [`${scrollWidth - innerWidth} px too wide`] : []),
      ...(scrollHeight > innerHeight ? [`${scrollHeight - innerHeight} px too high`] : []),
      ...(below > 2 ? [`${below} px below what is seen of the talk`] : []),
    ].join();
  });

test('the text box of a talk can be seen and touched in every window, whatever the fonts', async () => {
  const first = await newcomer(browser, server);
  await sitDown(first);
  for (let line = 1; line <= 3; line += 1) {
    await say(first, 'Good evening. Is the armour always this loud, or only when there are guests in the house?');
    await answered(first, line);
  }
  const talk = first.url();
  const storageState = await first.context().storageState();
  await first.context().close();
  const large = await openBrowser({ textPx: 32 });
  const readers = [
    ['fonts', { fonts: 'in time' }],
    ['no-fonts', { fonts: 'never' }],
    ['large-text', { by: large, fonts: 'never' }],
  ];
  try {
    for (const [reader, { by = browser, fonts }] of readers) {
      const context = await by.newContext({ storageState });
      await bringFonts(context, fonts);
      const page = await context.newPage();
      await page.goto(talk);
      await answered(page, 3);
      for (const [width, height] of WINDOWS) {
        await page.setViewportSize({ width, height });
        for (const text of ['', 'One line, and another one.\n'.repeat(12)]) {
          await page.getByLabel(/^Say something to/).fill(text);
          let found;
          await until('room', async () => {
            found = await hidden(page);
            return found === '';
          }).catch(() => {
            assert.fail(`${reader}, ${width}x${height}, ${text.length} characters: ${found}`);
          });
        }
        await picture(page, `talk-${reader}-${width}x${height}`);
      }
      await page.context().close();
    }
  } finally {
    await large.close();
  }
});
