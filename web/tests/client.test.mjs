// A TypeScript client that is generated from a server's OpenAPI document compiles and works.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import openapi, { astToString } from 'openapi-typescript';
import { Server } from './support.mjs';

const packages = fileURLToPath(new URL('../node_modules', import.meta.url));
const PROGRAM = `
import createClient from 'openapi-fetch';
import type { paths } from './schema.js';

const baseUrl = process.argv[2];
const nobody = createClient<paths>({ baseUrl });
const ann = { username: 'ann', password: 'two wet umbrellas' };
await nobody.POST('/register', { body: ann });
const { data: tokens } = await nobody.POST('/login', { body: ann });
const client = createClient<paths>({ baseUrl, headers: { authorization: 'Bearer ' + tokens?.access_token } });
const { data: orla } = await client.POST('/api/characters', { body: { name: 'Orla', system_prompt: 'An innkeeper.' } });
const { data: session } = await client.POST('/me/sessions', { body: { character: orla!.id } });
const params = { path: { id: session!.id } };
await client.POST('/me/sessions/{id}/messages', { params, body: { content: 'Good evening.' } });
const { data: lines } = await client.GET('/me/sessions/{id}/messages', { params });
console.log(lines?.items.map(({ role }) => role).join());
`;

test('a generated client compiles and can call the server', async (t) => {
  const server = await Server.start(['companions']);
  // Write it next to the packages that it imports.
  const folder = await mkdtemp(join(packages, '..', '.client-'));
  t.after(() => Promise.all([server.end(), rm(folder, { recursive: true })]));
  await writeFile(join(folder, 'schema.d.ts'), astToString(await openapi(await server.get('/openapi.json'))));
  await writeFile(join(folder, 'talk.ts'), PROGRAM);
  const node = (...args) => promisify(execFile)(process.execPath, args, { cwd: folder });
  await node(join(packages, 'typescript/bin/tsc'), ...'--strict --skipLibCheck --module nodenext --types node talk.ts'.split(' '));
  assert.equal((await node('talk.js', server.url)).stdout, 'user,ai\n');
});
