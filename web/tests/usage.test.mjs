// What language models cost, on the Operations page.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { answered, newcomer, say, sitDown } from './guest.mjs';
import { faultsOf, openBrowser, QUIET, Server, until, visit, worldFile } from './support.mjs';

const SAID = 'This <b>model</b> is not available in your region.';
const REPLY = {
  choices: [{ delta: { content: 'Good evening.' }, finish_reason: 'stop' }],
  usage: { prompt_tokens: 1000, completion_tokens: 100, prompt_tokens_details: { cached_tokens: 800 } },
};

/** A provider that answers once, and then refuses. */
async function provider(t) {
  let calls = 0;
  const server = createServer((request, response) => {
    const send = (status, body) => response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    if (!request.url.endsWith('/chat/completions')) return send(404, {});
    if (calls++ > 0) return send(400, { error: { message: SAID } });
    response.writeHead(200, { 'content-type': 'text/event-stream' }).end(`data: ${JSON.stringify(REPLY)}\n\ndata: [DONE]\n\n`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `openai:wren@http://127.0.0.1:${server.address().port}/v1`;
}

test('the operator sees what a chat world costs, and others are told that it is hidden', async (t) => {
  const prices = await worldFile('settings', '[prices]\n"openai:wren" = { in = 2.0, out = 10.0, cache_read = 0.5 }\n');
  const server = await Server.start(['companions'], ['--no-start', '--llm', await provider(t), '--config', prices], QUIET);
  t.after(() => server.end());
  const browser = await openBrowser();
  t.after(() => browser.close());
  const talk = await newcomer(browser, server);
  await sitDown(talk);
  for (const line of [1, 2]) {
    await say(talk, 'Hello.');
    await answered(talk, line);
  }
  await until('the failure is written', async () => (await server.get('/api/usage')).latestFailures.length > 0);
  const usage = (page) => page.getByRole('region', { name: 'Language models' });

  const near = await visit(browser, `${server.url}/ops`);
  await near.getByText(/It uses [\d.]+ MB/).waitFor();
  for (const name of ['800', '0.0018']) await usage(near).getByRole('cell', { name, exact: true }).waitFor();
  await usage(near).getByText(SAID).waitFor();
  assert.deepEqual(await faultsOf(near, 'ops-usage'), []);

  const far = await visit(browser, `${server.url}/ops`, { extraHTTPHeaders: { 'x-forwarded-for': '203.0.113.9' } });
  await far.getByText('Only operators see its size').waitFor();
  await usage(far).getByText('hidden from you').waitFor();
  assert.doesNotMatch(await usage(far).innerText(), /No model was called|wren/);
});
