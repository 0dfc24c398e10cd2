// A world at its table, as a visitor meets it.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { card } from './card.mjs';
import { bringFonts, catchUp, FONTS, lineIds, lines, live, openBrowser, picture, QUIET, Server, SIZES, until, visit } from './support.mjs';

let server;
let browser;
before(async () => {
  server = await Server.start(['friends'], ['--pace', '250ms'], QUIET);
  browser = await openBrowser();
});
after(async () => {
  await browser?.close();
  await server?.end();
});

/** Waits for `condition`, skipping ahead as a reader would. */
const skipping = (page, what, condition) => until(what, () => catchUp(page).then(condition));
const quiet = () => until('silence', async () => (await server.get('/api/worlds/friends/conversations?status=ACTIVE')).items.length === 0);

/** Sets `noteSeen` once a note has been in the air, since none stays there long. */
const watchNotes = (page) =>
  page.evaluate(() => {
    const notes = document.querySelector('.stage canvas.notes');
    const look = () => {
      // A worker draws the canvas, so the page can only read a copy.
      const copy = new OffscreenCanvas(notes.width / 4, notes.height / 4).getContext('2d');
      copy.drawImage(notes, 0, 0, copy.canvas.width, copy.canvas.height);
      const { data } = copy.getImageData(0, 0, copy.canvas.width, copy.canvas.height);
      window.noteSeen = data.some((value) => value > 0);
      if (!window.noteSeen) requestAnimationFrame(look);
    };
    look();
  });

test('a visitor sees the cast, starts a conversation and reads it in one place, no faster than one can', async () => {
  const page = await visit(browser, server.url);
  await live(page);
  await page.getByRole('heading', { level: 1, name: 'Central Perk' }).waitFor();
  await until('the cast at the table', async () => (await page.locator('.seat').count()) === 4);

  await watchNotes(page);
  await page.getByRole('button', { name: 'Start a conversation' }).click();
  const sheet = page.getByRole('dialog');
  await sheet.getByRole('group', { name: 'Who begins' }).getByText('Ross').click();
  await sheet.getByRole('group', { name: 'With whom' }).getByText('Rachel').click();
  await sheet.getByLabel('About what').fill('the last blueberry muffin');
  await sheet.getByRole('button', { name: 'Start', exact: true }).click();
  await sheet.waitFor({ state: 'detached' });

  await page.locator('.passage', { hasText: 'the last blueberry muffin' }).locator('.line').first().waitFor();
  assert.equal(await page.locator('.stage .bubble').evaluate((bubble) => bubble.textContent.trim()), '');
  await until('a note on its way', () => page.evaluate(() => window.noteSeen));
  await page.getByRole('button', { name: 'Skip ahead' }).waitFor();
  await skipping(page, 'ten lines', async () => (await lines(page).count()) >= 10);
  const ids = await lineIds(page);
  assert.equal(new Set(ids).size, ids.length);
  await picture(page, 'house-talking');
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a visitor reads the conversation that they have started at once, even if its events come late', async () => {
  await quiet();
  const page = await visit(browser, server.url);
  await page.addInitScript(() => {
    const { addEventListener } = EventSource.prototype;
    EventSource.prototype.addEventListener = function (name, listener) {
      addEventListener.call(this, name, (event) => setTimeout(listener, 1_000, event));
    };
  });
  await page.reload();
  await live(page);
  await server.start({ from: 'joey', to: 'chandler', topic: 'a sandwich' });
  await page.locator('.passage', { hasText: 'a sandwich' }).waitFor();

  // The server has not written the first line yet when the page asks for it.
  await page.route('**/api/conversations/*/messages*', (route) => route.fulfill({ json: { items: [] } }));
  await page.getByRole('button', { name: 'Start a conversation' }).click();
  await page.getByLabel('About what').fill('a stolen umbrella');
  await page.getByRole('button', { name: 'Start', exact: true }).click();
  await page.locator('.passage', { hasText: 'a stolen umbrella' }).waitFor();

  const interrupted = await page.locator('.passage', { hasText: 'about a sandwich' }).locator('.line').count();
  assert.ok(interrupted < 10, 'the earlier conversation was not read to its end first');
  await page.context().close();
});

test('where nobody talks the last conversation is played again and marked so, until somebody does', async () => {
  await quiet();
  const page = await visit(browser, server.url);
  await page.locator('.passage').getByText(/^Replay/).waitFor();
  await server.start({ from: 'ross', to: 'joey', topic: 'a lost sock' });
  const passage = page.locator('.passage', { hasText: 'about a lost sock' });
  await passage.locator('.line').first().waitFor();
  assert.equal(await passage.getByText(/^Replay/).count(), 0);
  await page.context().close();
});

test('who reloads in the middle sees what was said before and hears what comes', async () => {
  await quiet();
  const { conversationId } = await server.start({ from: 'ross', to: 'joey' });
  const said = () => server.get(`/api/conversations/${conversationId}/messages`).then(({ items }) => items.map(({ id }) => `m-${id}`));
  await until('two lines', async () => (await said()).length >= 2);
  await server.post('/api/worlds/friends/pause');
  const before = await said();
  const page = await visit(browser, server.url);
  await page.reload();
  await live(page);
  await until('the lines of before', async () => (await lineIds(page)).length > 0);
  await skipping(page, 'all of them', () => lineIds(page).then((shown) => before.every((id) => shown.includes(id))));
  const count = await lines(page).count();
  await server.post('/api/worlds/friends/resume');
  await until('new lines', async () => (await lines(page).count()) > count);
  await page.context().close();
});

test('a server that is killed and comes back is found again; nothing is missing and nothing twice', async () => {
  const page = await visit(browser, server.url);
  await live(page);
  const { conversationId } = await server.start({ from: 'ross', to: 'rachel' });
  await skipping(page, 'its first line', () => page.locator(`.passage a[href$="${conversationId}"]`).count());
  await server.kill();
  await page.locator('.mark.lost').waitFor();
  await page.getByRole('button', { name: 'Start a conversation' }).click();
  await page.getByRole('alert').getByText('This can’t be opened').waitFor();
  await picture(page, 'house-lost');
  await server.run();
  await live(page);
  await until('the end of the conversation', async () => {
    const { status } = await server.get(`/api/conversations/${conversationId}`);
    return status === 'CLOSED';
  });
  const { items } = await server.get(`/api/conversations/${conversationId}/messages?limit=200`);
  await skipping(page, 'every line of it', async () => {
    const shown = new Set(await lineIds(page));
    return items.every((message) => shown.has(`m-${message.id}`));
  });
  const ids = await lineIds(page);
  assert.equal(new Set(ids).size, ids.length);
  await page.context().close();
});

test('a transcript holds still for who scrolls up, counts what comes, and follows again', async () => {
  const page = await visit(browser, server.url);
  await live(page);
  for (let i = 0; i < 3; i += 1) await server.start();
  await skipping(page, 'enough to scroll', () =>
    page.locator('.scroll').evaluate((list) => list.scrollHeight > list.clientHeight + 400),
  );
  // A line that comes in the same moment may pull it down once more.
  await until('it holds still', async () => {
    await page.locator('.scroll').evaluate((list) => list.scrollTo(0, 40));
    return page.locator('.fresh').isVisible();
  });
  await server.start();
  await until('a count', async () => /\d+ new line/.test(await page.locator('.fresh').innerText()));
  assert.ok((await page.locator('.scroll').evaluate((list) => list.scrollTop)) < 100);
  await page.locator('.fresh').click();
  await until('the end', () =>
    page.locator('.scroll').evaluate((list) => list.scrollHeight - list.clientHeight - list.scrollTop < 60),
  );
  await page.context().close();
});

test('a world is paused and goes on, and every page sees it', async () => {
  const [one, other] = await Promise.all([visit(browser, server.url), visit(browser, server.url)]);
  await Promise.all([live(one), live(other)]);
  await one.getByRole('button', { name: 'Pause', exact: true }).click();
  await other.getByRole('button', { name: 'Resume' }).waitFor();
  await other.locator('.stage').getByText('Paused', { exact: true }).waitFor();
  await other.getByRole('button', { name: 'Resume' }).click();
  await one.getByRole('button', { name: 'Pause', exact: true }).waitFor();
  await Promise.all([one.context().close(), other.context().close()]);
});

test('a character has a page and a message an envelope, by keyboard alone', async () => {
  const page = await visit(browser, server.url);
  await live(page);
  const person = page.locator('.person').first();
  const name = await person.locator('.name').innerText();
  await person.focus();
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { level: 1, name }).waitFor();
  assert.equal(await page.title(), `${name} · Central Perk · Parlor`);
  await page.getByRole('button', { name: 'Talk with them' }).waitFor();
  await page.getByRole('region', { name: 'Whom they like' }).getByRole('link').first().waitFor();
  await page.getByRole('region', { name: 'Their best lines' }).getByRole('link', { name: /in this conversation/ }).first().focus();
  await page.keyboard.press('Enter');
  await page.locator('.line.marked').waitFor();
  await page.getByRole('link', { name: 'Now', exact: true }).focus();
  await page.keyboard.press('Enter');
  await lines(page).last().getByRole('button').focus();
  await page.keyboard.press('Enter');
  await page.getByRole('dialog').getByText('What went over the bus').waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('one eavesdrops on a conversation as it goes on', async () => {
  const page = await visit(browser, server.url);
  await live(page);
  // It waits until somebody listens, however long the page takes.
  await server.post('/api/worlds/friends/pause');
  const { conversationId } = await server.start({ from: 'joey', to: 'chandler', topic: 'a borrowed ladder' });
  await page.getByText(/^Talking now/).click();
  await page.getByRole('button', { name: /^Listen to Joey and Chandler.*a borrowed ladder/ }).click();
  await server.post('/api/worlds/friends/resume');
  await page.locator(`.passage a[href="/conversations/${conversationId}"]`).click();
  await page.waitForURL(`**/conversations/${conversationId}`);
  await live(page);
  await page.getByText('They have finished.').waitFor();
  const { items } = await server.get(`/api/conversations/${conversationId}/messages?limit=200`);
  await until('all its lines', async () => (await page.locator('li.line').count()) === items.length);
  await picture(page, 'eavesdrop');
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('who wants no movement gets none, and misses nothing', async () => {
  const page = await visit(browser, server.url, { reducedMotion: 'reduce' });
  await live(page);
  const count = await lines(page).count();
  await server.start();
  await until('a line', async () => (await lines(page).count()) > count);
  const moving = await page.evaluate(() =>
    document.getAnimations().filter((animation) => animation.effect.getTiming().duration > 1).length,
  );
  assert.equal(moving, 0);
  await page.context().close();
});

test('the first view keeps its budget: bytes before the first line, layout shift', async () => {
  for (const fonts of FONTS) {
    const context = await browser.newContext({ viewport: SIZES[1] });
    await bringFonts(context, fonts);
    const page = await context.newPage();
    await page.addInitScript(() => {
      window.shifts = 0;
      new PerformanceObserver((list) => {
        for (const entry of list.getEntries()) if (!entry.hadRecentInput) window.shifts += entry.value;
      }).observe({ type: 'layout-shift', buffered: true });
      new MutationObserver(() => {
        if (document.querySelector('.line')) window.firstLineAt ??= performance.now();
      }).observe(document, { childList: true, subtree: true });
    });
    await page.goto(server.url);
    await live(page);
    await page.locator('.line .face img').first().waitFor();
    await page.evaluate(() => document.fonts.ready.then(() => new Promise(requestAnimationFrame)));
    const found = await page.evaluate(() => ({
      bytes: performance
        .getEntriesByType('resource')
        .filter((entry) => entry.responseEnd < window.firstLineAt || entry.name.endsWith('.woff2'))
        .reduce((sum, entry) => sum + entry.encodedBodySize, 0),
      elsewhere: performance.getEntriesByType('resource').filter((entry) => !entry.name.startsWith(location.origin)).length,
      shifts: window.shifts,
    }));
    assert.ok(found.bytes > 10_000 && found.bytes < 150_000, `${found.bytes} bytes`);
    assert.ok(found.shifts < 0.05, `fonts ${fonts}: layout shift ${found.shifts}`);
    assert.equal(found.elsewhere, 0);
    await context.close();
  }
});

test('somebody who comes in with a card sits down at the open page, with the picture of the card', async () => {
  const page = await visit(browser, server.url);
  await live(page);
  const colour = [20, 90, 200];
  const answer = await fetch(`${server.url}/api/characters/import?world=friends`, {
    method: 'POST',
    headers: { 'content-type': 'application/octet-stream' },
    body: card('Marla Quince', colour),
  });
  assert.equal(answer.status, 201, await answer.clone().text());
  await until('her first conversation', () => server.start({ from: 'marla-quince', to: 'ross' }).then(() => true, () => false));
  const seat = page.locator('.seat', { hasText: 'Marla Quince' });
  await seat.locator('.person img').waitFor();
  await until('the picture of her card', () =>
    seat.locator('img').evaluate((image, [r, g, b]) => {
      const canvas = document.createElement('canvas');
      const context = canvas.getContext('2d');
      context.drawImage(image, 0, 0);
      const [red, green, blue] = context.getImageData(image.naturalWidth / 2, image.naturalHeight / 2, 1, 1).data;
      return red === r && green === g && blue === b;
    }, colour),
  );
  await picture(page, 'house-newcomer');
  assert.deepEqual(page.faults, []);
  await page.context().close();
});
