// Somebody who comes to talk, as the browser tests drive them.
import { SOON_MS, until, visit } from './support.mjs';

export const PASSWORD = 'two wet umbrellas';
/** Options for a page that comes through a proxy. On the server's own machine, a guest has no limit. */
export const STRANGER = { extraHTTPHeaders: { via: '1.1 proxy' } };
let people = 0;

export const press = (page, name) => page.getByRole('button', { name, exact: true }).last().click();

/** Answers the question that a destructive press has opened, and waits until it is gone. */
export async function agree(page, name) {
  const question = page.getByRole('alertdialog');
  await question.getByRole('button', { name, exact: true }).click();
  await question.waitFor({ state: 'detached' });
}

/** A window that is wide enough for the list of talks beside an open one. */
export const WITH_LIST = { viewport: { width: 1440, height: 900 } };

export async function goTo(page, entry) {
  const link = page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: entry });
  const back = page.getByRole('link', { name: /^Back to (your|the scene$)/ });
  // On a phone, a talk fills the screen.
  await link.or(back).first().waitFor();
  if (await back.isVisible()) await back.click();
  await link.click();
}

/** Opens the menu beside the text box, and presses one of its buttons if `name` is given. */
export async function fromMenu(page, name) {
  const menu = page.getByRole('button', { name: 'More choices' });
  if ((await menu.getAttribute('aria-expanded')) === 'false') await menu.click();
  if (name) await press(page, name);
}

export const openSeats = (page) => fromMenu(page, 'Seats and invitation');

/** Sits down at a new table with these characters. */
export async function setTable(page, ...names) {
  await goTo(page, 'Characters');
  await press(page, 'Choose several');
  for (const name of names) await page.getByRole('checkbox', { name, exact: true }).check();
  await press(page, 'Sit down together');
  await box(page).waitFor();
}

export const yourTalks = (page) => page.getByRole('complementary', { name: 'Your talks' });
/** Finds words in the lines of the open talk. The list of talks may show them too, as its latest line. */
export const inTalk = (page, words) => page.locator('li.line').getByText(words);
export const box = (page) => page.locator('#words');

/** Fills in the form of a new account, and sends it. */
export async function signUp(page, username, name) {
  await page.getByLabel('Username').fill(username);
  await page.getByLabel('What they call you').fill(name);
  await page.getByLabel('Password').fill(PASSWORD);
  await press(page, 'Sign up');
}

export async function signIn(page, username, password = PASSWORD) {
  await page.getByLabel('Username').fill(username);
  await page.getByLabel('Password').fill(password);
  await page.locator('form').getByRole('button', { name: 'Sign in' }).click();
}

/** A page of somebody who has just made an account, at their talks. */
export async function newcomer(browser, server, options) {
  people += 1;
  const account = { username: `guest${people}`, password: PASSWORD };
  const called = `Visitor ${people}`;
  await server.post('/register', { ...account, name: called });
  const headers = { 'content-type': 'application/json', origin: server.url, 'user-agent': 'Mozilla/5.0 (X11; Linux x86_64) Chrome/140.0' };
  const answer = await fetch(`${server.url}/session`, { method: 'POST', headers, body: JSON.stringify(account) });
  const [, name, value] = /^([^=]+)=([^;]*)/.exec(answer.headers.get('set-cookie'));
  const cookies = [{ name, value, domain: '127.0.0.1', path: '/', expires: -1, httpOnly: true, secure: false, sameSite: 'Lax' }];
  const page = await visit(browser, `${server.url}/talks`, { ...options, storageState: { cookies, origins: [] } });
  Object.assign(page, { username: account.username, called });
  await page.getByRole('heading', { level: 1, name: `Good to see you, ${page.called}` }).waitFor();
  return page;
}

export const cardOf = (page, name) => page.getByRole('list', { name: 'Characters' }).getByRole('listitem').filter({ has: page.getByRole('link', { name: new RegExp(`^${name}`) }) });

export async function sitDown(page, name = 'Tony Stark') {
  await goTo(page, 'Characters');
  await cardOf(page, name).getByRole('link').click();
  await page.getByLabel(`Say something to ${name}`).waitFor();
}

export async function say(page, text) {
  await box(page).fill(text);
  await page.keyboard.press('Enter');
}

/** Presses one of the tools of the last line. */
export async function doWithLast(page, name) {
  const more = page.locator('li.line[id]').last().getByRole('button', { name: 'More' });
  if ((await more.getAttribute('aria-expanded')) === 'false') await more.click();
  await press(page, name);
}

/** The lines on the page that the server has, as role and words. */
export const lines = (page) =>
  page.locator('li.line.said[id]').evaluateAll((all) => all.map((line) => [line.classList.contains('ai') ? 'ai' : 'user', line.querySelector('.words')?.textContent]));
const answers = async (page) => (await lines(page)).filter(([role]) => role === 'ai').length;
export const answered = (page, count) => until(`${count} answers`, async () => (await answers(page)) >= count);

/** For a server that `lengthen` is to talk with. */
export const UNHURRIED = { PARLOR_LIMITS__LINES_PER_MINUTE: '1000000' };

/** Says `Line 1.` and so on in the talk for two that the page shows, each once the one before is answered. */
export const lengthen = (page, count) =>
  page.evaluate(
    ([last, patienceMs]) =>
      new Promise((done, fail) => {
        const [, , character, session] = location.pathname.split('/');
        const socket = new WebSocket(`ws://${location.host}/ws/${character}?session=${session}`);
        let said = 0;
        let timer;
        socket.onclose = ({ code }) => fail(new Error(`the connection was closed with ${code} after ${said} lines`));
        socket.onmessage = ({ data }) => {
          const { type, message } = JSON.parse(data);
          if (type === 'error') fail(new Error(message));
          if (type !== 'connection' && type !== 'ai_response') return;
          said += 1;
          clearTimeout(timer);
          timer = setTimeout(() => fail(new Error(`line ${said} got no answer`)), patienceMs);
          if (said <= last) socket.send(JSON.stringify({ content: `Line ${said}.` }));
          else done(socket.close());
        };
      }),
    [count, SOON_MS],
  );
