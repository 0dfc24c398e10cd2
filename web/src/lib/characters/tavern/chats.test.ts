import { expect, it } from 'vitest';
import { completed, lastDate, personaOf } from './chats';

const row = (members: object) => JSON.stringify({ name: 'Vex', mes: 'Hello.', ...members });
const AFTERNOON = new Date(2024, 5, 5, 15, 12);

it.each(['June 5, 2024 3:12pm', '2024-6-5 @15h 12m 0s 0ms', AFTERNOON.toISOString()])('reads the time %s as this browser does', async (send_date) => {
  expect(completed(row({ send_date }))).toBe(row({ send_date: AFTERNOON.toISOString() }));
  expect(await lastDate(new File([row({ send_date })], 'chat.jsonl'))).toBe(AFTERNOON.getTime());
});

it('leaves a line alone that quotes such a time', () => {
  const chat = row({ mes: row({ send_date: 'June 5, 2024 3:12pm' }) });
  expect(completed(chat)).toBe(chat);
});

it('gives an older group chat its note', () => {
  const header = JSON.stringify({ chat_metadata: { note_prompt: 'It rains.' } });
  expect(completed(row({}), 'It rains.')).toBe(`${header}\n${row({})}`);
  expect(completed(header, 'It snows.')).toBe(header);
});

it('finds the locked persona, or else the one that spoke last', () => {
  const lines = [row({ force_avatar: 'User Avatars/old.png' }), row({ force_avatar: '/thumbnail?type=persona&file=new%20me.png' })].join('\n');
  expect(personaOf(lines)).toBe('new me.png');
  expect(personaOf(`{"chat_metadata":{"persona":"locked.png"}}\n${lines}`)).toBe('locked.png');
  expect(personaOf(row({}))).toBe('');
});
