import { expect, it } from 'vitest';
import { kindOf } from './recognise';

const json = JSON.stringify;
const bytes = (text: string) => Uint8Array.from(text, (char) => char.charCodeAt(0));
const entry = { key: ['cove'], content: 'It floods.' };

/** The end of an archive that lists this file. */
const zip = (name: string, start = 'PK\x03\x04') => bytes(`${start}PK\x01\x02${'\0'.repeat(24)}${String.fromCharCode(name.length, 0)}${'\0'.repeat(16)}${name}`);
const png = (type: string, keyword: string) => bytes(`\x89PNG\r\n\x1a\n\0\0\0${String.fromCharCode(keyword.length + 5)}${type}${keyword}\0e30=sums`);

it.each([
  ['card', 'version 1', json({ name: 'Amy', description: 'A pilot.' })],
  ['card', 'version 3', json({ spec: 'chara_card_v3', data: { name: 'Amy' } })],
  ['card', 'UTF-16', bytes(`\xff\xfe${json({ name: 'Amy', first_mes: 'Hi.', fav: true }).replace(/./g, '$&\0')}`)],
  ['card', 'Pygmalion', json({ char_name: 'Amy', char_persona: 'A pilot.' })],
  ['card', 'Agnai', json({ name: 'Amy', kind: 'character', persona: { attributes: {} } })],
  ['card', 'YAML', 'name: Amy\ncontext: A pilot.\n'],
  ['card', 'PNG', png('tEXt', 'chara')],
  ['card', 'packed PNG', png('zTXt', 'ccv3')],
  ['card', 'CHARX', zip('card.json')],
  ['card', 'CHARX in a JPEG', zip('card.json', '\xff\xd8\xff')],
  ['chat', 'SillyTavern', `${json({ chat_metadata: {} })}\n${json({ mes: 'Hi.' })}`],
  ['chat', 'Shift JIS', bytes('{"name":"\x95\x5c","mes":"Hi."}')],
  ['chat', 'Parlor', json({ character: 'Amy', lines: [] }, null, 2)],
  ['lorebook', 'SillyTavern', json({ entries: { 0: entry } })],
  ['lorebook', 'a list of entries', json([entry])],
  ['world', 'TOML', '# Mine\n[world]\nname = "w"\n'],
  ['world', 'packed', zip('world.toml')],
  [null, 'settings', json({ username: 'Ann', power_user: { personas: {} }, oai_settings: { proxy_password: 'x' } })],
  [null, 'damaged settings', '{"power_user": {"proxy_password": "x"'],
  [null, 'secrets', json({ api_key_openai: 'x' })],
  [null, 'a preset with a name and a prompt', json({ name: 'Mine', system_prompt: 'Write.', proxy_password: 'x' })],
  [null, 'a connection profile', json({ name: 'Mine', context: 'Default', 'api-url': 'https://u:p@host' })],
  [null, 'a bot’s settings', json({ greeting: 'Hi.', token: 'x' })],
  [null, 'a package', json({ name: 'app', description: 'An app.', scripts: {} })],
  [null, 'a Compose file', 'name: app\nservices:\n  app:\n    build:\n      context: .\n'],
  [null, 'Parlor’s settings', 'store = "postgres://u:p@host"\n[limits]\n'],
  [null, 'variables', 'OPENAI_API_KEY=x\n'],
  [null, 'a backup', zip('secrets.json')],
  [null, 'a picture with another text', png('tEXt', 'parameters')],
  [null, 'nothing', ''],
])('the kind is %s for %s', async (kind, _, content) => {
  expect(await kindOf(new Blob([content]))).toBe(kind);
});
