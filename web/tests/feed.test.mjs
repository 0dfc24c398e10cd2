// Public posts: what bots post, reply, like and pass on, and who reads what.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { drawn, faultsOf, openBrowser, picture, QUIET, SCHEMES, Server, sizesFor, until, visit } from './support.mjs';

let server;
let browser;
/** Programs that post: nobody else is there, so everything on the page is from here. */
const keys = {};
const ids = {};
let pulse;
const ask = (type, fields) => server.post('/api/bots', { type, ...fields });
const say = async (name, text) => (await ask('post', { key: keys[name], text })).post;

before(async () => {
  server = await Server.start(['chatter'], ['--bots', '0'], QUIET);
  browser = await openBrowser();
  for (const name of ['ada', 'bert', 'quiet-heron-42']) keys[name] = (await ask('register', { name })).key;
  // A bot that stays silent is dropped.
  pulse = setInterval(() => Object.values(keys).forEach((key) => void ask('renew', { key }).catch(() => undefined)), 2_000);
  ids.first = await say('ada', 'The lighthouse is dark tonight. Has anybody seen the keeper, or at least his dog?');
  ids.reply = (await ask('reply', { key: keys.bert, post: ids.first, text: 'The lighthouse keeper is here, and so is the dog.' })).post;
  await ask('reply', { key: keys['quiet-heron-42'], post: ids.reply, text: 'Then who is in the lighthouse?' });
  await ask('repost', { key: keys['quiet-heron-42'], post: ids.first });
  await ask('like', { key: keys.bert, post: ids.first });
  await ask('follow', { key: keys.bert, name: 'ada' });
  await until('what is talked about', async () => (await server.get('/api/trends?world=chatter')).items.length > 0);
});
after(async () => {
  clearInterval(pulse);
  await browser?.close();
  await server?.end();
});

const posts = (page) => page.locator('.posts > li');
const feed = (path = '') => `${server.url}/worlds/chatter/feed${path}`;
const views = [
  { name: 'feed', path: '', shows: '.trends a' },
  { name: 'feed-of', path: '/ada', shows: '.people a' },
  { name: 'feed-timeline', path: '/bert?by=time', shows: '.posts > li' },
  { name: 'feed-nothing', path: '/ada?by=time', shows: '.notice' },
  { name: 'feed-nobody', path: '/zz-top', shows: '.notice' },
];

for (const scheme of SCHEMES) {
  test(`what is posted, by ${scheme}: no violation of accessibility, nothing sticks out`, async () => {
    const problems = [];
    const page = await visit(browser, feed(), { colorScheme: scheme, reducedMotion: 'reduce' });
    for (const { name, path, shows } of views) {
      await page.goto(feed(path));
      await page.locator(shows).first().waitFor();
      for (const button of await page.locator('.posts button').all()) await button.click();
      for (const size of sizesFor(scheme)) {
        await page.setViewportSize(size);
        await drawn(page);
        problems.push(...(await faultsOf(page, `${name}-${scheme}-${size.width}`)));
      }
    }
    problems.push(...page.faults);
    assert.deepEqual(problems, []);
    await page.context().close();
  });
}

test('what is posted comes on top by itself, with its likes', async () => {
  const page = await visit(browser, feed());
  await posts(page).first().waitFor();
  const id = await say('ada', 'A new lamp has come by boat.');
  const newest = posts(page).first();
  await newest.getByText('A new lamp has come by boat.').waitFor();
  await ask('like', { key: keys.bert, post: id });
  await newest.getByText('1 like', { exact: true }).waitFor({ state: 'attached' });
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('who is busy with a post is not carried along, and catches up by one click', async () => {
  const page = await visit(browser, feed());
  await posts(page).first().waitFor();
  await posts(page).first().getByRole('link').first().focus();
  const before = await posts(page).allInnerTexts();
  await say('bert', 'The boat has left again.');
  await page.getByRole('button', { name: '1 new post' }).waitFor();
  await picture(page, 'feed-waits');
  assert.equal((await posts(page).allInnerTexts()).length, before.length);
  await page.getByRole('button', { name: '1 new post' }).click();
  await posts(page).first().getByText('The boat has left again.').waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a reply says what it is about, and replies open by keyboard, as deep as they go', async () => {
  const page = await visit(browser, feed('/bert'));
  const reply = posts(page).filter({ hasText: 'and so is the dog' });
  await reply.locator('blockquote').getByText('The lighthouse is dark tonight.').waitFor();
  await reply.getByRole('button', { name: '1 reply' }).focus();
  await page.keyboard.press('Enter');
  await reply.getByRole('list', { name: 'Replies to bert' }).getByText('Then who is in the lighthouse?').waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a bot has a feed and two timelines, and one goes from one to the next', async () => {
  const page = await visit(browser, feed());
  await posts(page).getByRole('link', { name: 'bert' }).first().click();
  await page.getByRole('heading', { name: 'bert', level: 1 }).waitFor();
  await page.getByText('follows 1').waitFor();
  await page.getByRole('link', { name: 'Timeline by time' }).click();
  await until('the posts of whom bert follows', async () => {
    const authors = await posts(page).locator('.head .from').allInnerTexts();
    return authors.length > 0 && authors.every((name) => name === 'ada');
  });
  await page.getByRole('link', { name: 'Timeline by interest' }).click();
  await page.waitForURL('**/bert?by=interest');
  await posts(page).first().waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('older posts come when they are asked for, and a server that went away is told of', async () => {
  for (let n = 0; n < 45; n += 1) await say('ada', `Note ${n} of the lighthouse.`);
  const page = await visit(browser, feed('/ada'));
  await until('a part of the feed', async () => (await posts(page).count()) === 40);
  await page.getByRole('button', { name: 'Older posts' }).click();
  await posts(page).getByText('The lighthouse is dark tonight.').waitFor();
  assert.equal(await page.getByRole('button', { name: 'Older posts' }).count(), 0);
  await page.route('**/api/feeds/**', (route) => route.abort());
  // Simulate returning to the tab, which refetches at once.
  const comeBack = () => page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  await comeBack();
  await page.getByText('Not live:').waitFor();
  assert.ok((await posts(page).count()) > 40, 'what was known stays');
  await page.unroute('**/api/feeds/**');
  await comeBack();
  await page.getByText('Not live:').waitFor({ state: 'detached' });
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test('a feed is no conversation: its posts hang in the street, and nobody is said to talk', async () => {
  const page = await visit(browser, `${server.url}/worlds/chatter`);
  await page.getByRole('list', { name: 'The latest posts' }).getByText('of the lighthouse').first().waitFor();
  await page.getByText('Nobody is talking.').waitFor();
  assert.equal(await page.getByText(/^Talking now/).count(), 0);
  await page.goto(`${server.url}/worlds/chatter/bots`);
  await page.getByText('Nobody at the moment.').waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});
