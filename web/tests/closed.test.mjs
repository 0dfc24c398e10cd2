// What people have in a world that doesn't run, and the operator's fixed place.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { answered, goTo, newcomer, press, STRANGER, say, sitDown, yourTalks } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, visit, worldFile } from './support.mjs';

const CALM = { reducedMotion: 'reduce' };
const SIZES = [
  { width: 390, height: 844 },
  { width: 1280, height: 800 },
];
const LOST = /Somebody who is gone|None yet|is gone/;

let browser;
before(async () => {
  browser = await openBrowser();
});
after(() => browser?.close());

async function start(t, worlds) {
  const server = await Server.start(worlds, [], QUIET);
  t.after(() => server.end());
  return server;
}

async function restart(server, world) {
  await server.kill();
  server.args = ['up', world, '--quiet'];
  await server.run();
}

async function check(page, name) {
  assert.doesNotMatch(await page.locator('main').innerText(), LOST);
  for (const size of SIZES) {
    await page.setViewportSize(size);
    assert.deepEqual(await faultsOf(page, `${name}-${size.width}`), []);
  }
}

/** A world from a file. Without `hasRooms`, nobody can talk with its characters. */
function ownWorld(hasRooms = true) {
  const cast = ['Old Marla', 'Nico'].map((name) => `[[characters]]\nname = "${name}"\npersona = "A sailor."\ndialect = "plain"\n`).join('');
  const rooms = hasRooms ? '[mechanics.rooms]\n' : '';
  return worldFile('pier', `[world]\nname = "pier"\n[dialects.plain]\nkind = "gibberish"\n${rooms}${cast}`);
}

test('an own character talks on in a closed world, while other talks wait until the operator opens it', async (t) => {
  const server = await start(t, ['companions']);
  const page = await newcomer(browser, server, CALM);
  await page.evaluate(async () => {
    const { csrf } = await (await fetch('/session')).json();
    const body = JSON.stringify({ name: 'Marla', system_prompt: 'She keeps a lighthouse.' });
    await fetch('/api/characters', { method: 'POST', headers: { 'content-type': 'application/json', 'x-parlor-csrf': csrf }, body });
  });
  await page.reload();
  await sitDown(page, 'Marla');
  await say(page, 'Is the lamp lit?');
  await answered(page, 1);
  await sitDown(page, 'Tony Stark');
  await say(page, 'Is the suit ready?');
  await answered(page, 1);

  // An open talk would try to connect again, and the browser would log the refusal.
  await page.goto('about:blank');
  await restart(server, await ownWorld(false));
  await page.goto(server.url);
  await page.getByText('Your talk with Tony Stark is in a closed world').waitFor();
  await goTo(page, 'Characters');
  await page.getByRole('link', { name: 'Marla', exact: true }).click();
  await say(page, 'And is it still?');
  await answered(page, 2);
  await check(page, 'closed-you');

  await page.setExtraHTTPHeaders(STRANGER.extraHTTPHeaders);
  await page.goto(`${server.url}/talks`);
  await page.getByText('Ask whoever runs this server to open it.').waitFor();
  await yourTalks(page).getByRole('link', { name: /Tony Stark/ }).waitFor();
  assert.equal(await page.getByRole('button', { name: 'Open Companions' }).count(), 0);
  await check(page, 'closed-talks');

  await page.setExtraHTTPHeaders({});
  await page.reload();
  await yourTalks(page).getByRole('link', { name: /Tony Stark/ }).click();
  await page.getByRole('log').getByText('Is the suit ready?').waitFor();
  await check(page, 'closed-talk');
  await press(page, 'Open Companions');
  await say(page, 'And now?');
  await answered(page, 2);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('the address of a closed world offers the operator to open it', async (t) => {
  const server = await start(t, ['friends']);
  const page = await visit(browser, `${server.url}/worlds/hogwarts`, CALM);
  await page.getByRole('heading', { level: 1, name: 'Hogwarts is closed' }).waitFor();
  await check(page, 'closed-address');

  await press(page, 'Open Hogwarts');
  await page.getByRole('heading', { name: 'Hogwarts is closed' }).waitFor({ state: 'detached' });
  assert.equal((await fetch(`${server.url}/api/worlds/hogwarts`)).status, 200);
  await page.context().close();
});

test('the operator is told how to start a closed world that comes from a file', async (t) => {
  const server = await start(t, [await ownWorld()]);
  const page = await newcomer(browser, server, CALM);
  await sitDown(page, 'Old Marla');
  await say(page, 'Good evening.');
  await answered(page, 1);

  await restart(server, 'friends');
  await page.reload();
  await page.getByText('parlor up pier.toml').waitFor();
  await page.getByRole('heading', { level: 1, name: /Old Marla/ }).waitFor();
  await check(page, 'closed-file');
  await page.context().close();
});

test('the operator finds the worlds on Home, and the model and Operations under Server, whichever world runs; a visitor does not', async (t) => {
  for (const world of ['companions', await ownWorld()]) {
    const server = await start(t, [world]);
    for (const viewport of SIZES) {
      const page = await visit(browser, `${server.url}/talks`, { ...CALM, viewport });
      await goTo(page, 'Home');
      await page.getByRole('button', { name: 'Open Hogwarts' }).waitFor();
      await goTo(page, 'Server');
      await page.getByRole('link', { name: 'Operations' }).waitFor();
      assert.deepEqual(await faultsOf(page, `server-alone-${viewport.width}`), []);
      await press(page, 'Connect a model');
      await page.getByRole('dialog').waitFor();
      assert.deepEqual(page.faults, []);
      await page.context().close();
    }

    const visitor = await visit(browser, `${server.url}/server`, STRANGER);
    await visitor.getByRole('heading', { name: 'This page is for whoever runs the server' }).waitFor();
    assert.equal(await visitor.getByRole('link', { name: 'Server', exact: true }).count(), 0);
    await visitor.context().close();
  }
});
