// The map of a world whose characters travel.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { drawn, faultsOf, live, openBrowser, SCHEMES, Server, SIZES, sizesFor, until, visit } from './support.mjs';

let server;
let browser;
const path = '/worlds/hogwarts/map';
before(async () => {
  server = await Server.start(['hogwarts'], ['--pace', '300ms']);
  browser = await openBrowser();
});
after(async () => {
  await browser?.close();
  await server?.end();
});

const places = () => server.get('/api/worlds/hogwarts/places');
/** Names of those who are drawn, each as often as they are. */
const shown = (page) => page.locator('.here a').evaluateAll((all) => all.map((one) => one.querySelector('bdi').textContent));

test('everybody sets out when a visitor looks, who sees them walk, what happens, and where they have been', async () => {
  const page = await visit(browser, server.url + path);
  await live(page);
  const { items } = await places();
  await until('the places', async () => (await page.locator('.places .place').count()) === items.length);
  await page.locator('.walker').first().waitFor();
  const face = page.locator('.scene .faces a').first();
  const who = await face.getAttribute('title');
  await face.focus();
  await page.keyboard.press('Enter');
  await page.getByRole('region', { name: 'Where they have been' }).getByRole('button', { name: 'The whole journey' }).click();
  const sheet = page.getByRole('dialog', { name: who });
  await sheet.locator('.stop').nth(1).waitFor();
  assert.equal(await sheet.locator('.stop').first().locator('.place').count(), 1);
  await page.keyboard.press('Escape');
  await sheet.waitFor({ state: 'detached' });
  await page.getByRole('navigation', { name: 'This world' }).getByRole('link', { name: 'Past' }).click();
  await page.locator('.scenes .scene').first().waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('Past goes on to earlier scenes', async () => {
  const page = await visit(browser, server.url + path);
  await until('more than a page of scenes', async () => (await server.get('/api/worlds/hogwarts/moves?limit=45')).nextCursor !== null);
  await page.goto(`${server.url}/worlds/hogwarts/past`);
  const earlier = page.getByRole('button', { name: 'Earlier scenes' });
  await earlier.waitFor();
  const scenes = page.locator('.scenes .scene');
  assert.equal(await scenes.count(), 40);

  await earlier.click();
  await until('the next page', async () => (await scenes.count()) > 45);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('nobody is drawn twice, and once all stand still each is where the server says', async () => {
  const page = await visit(browser, server.url + path, { viewport: SIZES[2] });
  await live(page);
  for (let look = 0; look < 10; look += 1) {
    const names = await shown(page);
    assert.equal(new Set(names).size, names.length);
  }
  await page.getByRole('button', { name: 'Pause' }).click();
  await page.getByRole('button', { name: 'Resume' }).waitFor();
  await until('everybody in their places', async () => {
    const { items } = await places();
    const drawnAt = await page.locator('.places .place').evaluateAll((all) =>
      all.map((place) => [place.querySelector('h2').textContent, [...place.querySelectorAll('.here a')].map((one) => one.querySelector('bdi').textContent).sort()]),
    );
    return items.every(({ place, characters }) => {
      const here = drawnAt.find(([name]) => name === place)?.[1] ?? [];
      return here.every((name) => characters.includes(name)) && (here.length === characters.length || characters.length > 10);
    });
  });
  await page.getByRole('button', { name: 'Resume' }).click();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

/** Moves all travellers to this part of their way, and returns what lies over a face; false if nobody travels. */
const coversAt = (page, part) =>
  page.evaluate((part) => {
    const walks = [...document.querySelectorAll('.party')].flatMap((party) => party.getAnimations());
    for (const walk of walks) walk.currentTime = walk.effect.getComputedTiming().duration * part;
    const covers = [...document.querySelectorAll('.chart .face')].flatMap((face) => {
      const { x, y, width, height } = face.getBoundingClientRect();
      return document.elementFromPoint(x + width / 2, y + height / 2)?.closest('.drawing, h2, .join')?.outerHTML.slice(0, 80) ?? [];
    });
    return walks.length > 0 && covers;
  }, part);

test('no building, name or button covers a face, each face has a name, and a caption repeats no goal', async () => {
  const page = await visit(browser, server.url + path);
  await live(page);
  await page.locator('.here a').first().waitFor();
  await page.getByRole('img', { name: /^.+, on the way to .+/ }).first().waitFor();
  for (const viewport of [{ width: 390, height: 844 }, SIZES[1]]) {
    await page.setViewportSize(viewport);
    for (const part of [0, 0.5, 0.99]) assert.deepEqual(await until('travellers', () => coversAt(page, part)), []);
  }
  await page.getByRole('button', { name: 'Pause' }).click();
  await page.getByRole('button', { name: 'Resume' }).waitFor();
  const faces = page.locator('.here:has(li + li a)').first().locator('a');
  await until('a name under the pointer', async () => {
    await faces.first().hover();
    return faces.first().locator('.tag').isVisible();
  });
  await until('the name of the next face, by keyboard', async () => {
    await faces.first().press('ArrowRight');
    return faces.nth(1).locator('.tag').isVisible();
  });
  await page.getByRole('button', { name: 'Resume' }).click();
  await page.locator('.scene .leaves').first().waitFor();
  const scenes = await page.locator('.scene:has(.leaves)').evaluateAll((all) => all.map((one) => [one.querySelector('.what').textContent, one.querySelector('.leaves').textContent]));
  const names = (await places()).items.map(({ place }) => place);
  assert.deepEqual(scenes.filter((texts) => names.some((name) => texts.every((text) => text.includes(name)))), []);
  await page.context().close();
});

test('who wants no movement sees everybody at once where they are', async () => {
  const page = await visit(browser, server.url + path, { reducedMotion: 'reduce' });
  await live(page);
  await until('two scenes', async () => (await page.locator('.scene').count()) >= 2);
  assert.equal(await page.locator('.walker').count(), 0);
  await page.context().close();
});

test('a world that is not there says so', async () => {
  const page = await visit(browser, `${server.url}/worlds/nowhere/map`);
  await page.getByRole('heading', { level: 1, name: 'There is no such world' }).waitFor();
  await page.context().close();
});

for (const scheme of SCHEMES) {
  for (const size of sizesFor(scheme)) {
    test(`the map by ${scheme} at ${size.width} px: no violation of accessibility, nothing sticks out`, async () => {
      const page = await visit(browser, server.url + path, { viewport: size, colorScheme: scheme, reducedMotion: 'reduce' });
      await live(page);
      await page.locator('.scene').first().waitFor();
      await drawn(page);
      const problems = await faultsOf(page, `map-${scheme}-${size.width}`);
      await page.locator('.scene .faces a').last().click();
      await page.getByRole('button', { name: 'The whole journey' }).click();
      await page.getByRole('dialog').locator('.stop, p.soft').first().waitFor();
      await drawn(page);
      problems.push(...(await faultsOf(page, `journey-${scheme}-${size.width}`)), ...page.faults);
      assert.deepEqual(problems, []);
      await page.context().close();
    });
  }
}
