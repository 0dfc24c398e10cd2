// The page says who is cross with whom and why, and when they have made up.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { faultsOf, live, openBrowser, QUIET, Server, SIZES, visit, worldFile } from './support.mjs';

const INSULT = 'You idiot! You and your <b>hat</b>.';

let server;
let browser;
before(async () => {
  // Each conversation is only the line that the test gives it.
  const cast = ['Ross', 'Rachel', 'Joey', 'Chandler'].map((name) => `[[characters]]\nname = "${name}"`).join('\n');
  const file = await worldFile('couch', `[world]\nname = "couch"\n[mechanics.exchange_limit]\nmax = 1\n[mechanics.grudges]\n${cast}\n`);
  server = await Server.start([file], ['--no-start'], QUIET);
  browser = await openBrowser();
});
after(async () => {
  await browser?.close();
  await server?.end();
});

const say = (from, to, message) => server.start({ from, to, topic: 'lunch', message }, 'couch');

test('a quarrel is shown with its cause until the two make up', async () => {
  const page = await visit(browser, server.url, { viewport: { width: 1280, height: 720 } });
  await live(page);
  await say('ross', 'rachel', INSULT);
  const notes = page.getByRole('list', { name: 'Quarrels' });
  const note = notes.getByRole('button', { name: 'Rachel is cross with Ross' });
  await note.getByText(INSULT).waitFor();

  await say('joey', 'chandler', 'You traitor!');
  await say('chandler', 'joey', 'You weasel!');
  await notes.getByRole('button', { name: 'Chandler and Joey are cross with each other' }).waitFor();
  const problems = [];
  for (const size of SIZES.slice(0, 2)) {
    await page.setViewportSize(size);
    problems.push(...(await faultsOf(page, `quarrels-${size.width}`)));
  }

  await notes.getByRole('button').first().click();
  await page.getByRole('dialog').getByText(INSULT).waitFor();
  problems.push(...(await faultsOf(page, 'quarrels-sheet')));
  await page.keyboard.press('Escape');

  const own = await visit(browser, `${server.url}/worlds/couch/people/ross`);
  await own.getByRole('region', { name: 'Their quarrels' }).getByText('They were talking about lunch').waitFor();
  problems.push(...(await faultsOf(own, 'quarrels-character')));
  assert.deepEqual(problems, []);

  await page.setViewportSize({ width: 1280, height: 720 });
  await say('ross', 'rachel', 'I am sorry, Rachel.');
  await notes.getByRole('button', { name: 'Rachel and Ross have made up' }).waitFor();
});
