import { describe, expect, it } from 'vitest';
import { offersAt } from './offers';
import type { Member } from './rooms';

const member = (name: string, seat: number): Member => ({ seat, name, role: 'ai', character: name.toLowerCase(), companion: null, present: true });
const [ada, bo] = [member('Ada', 1), member('Bo', 2)];
const topics = [
  { character: 'bo', lines: ['Who?', 'Where?', 'When?'] },
  { character: 'ada', lines: ['Who?', 'Why?', 'How?'] },
];
const offered = (members: Member[]): string[] => offersAt(members, topics).map(({ member, line }) => `${member.name}: ${line}`);

describe('the questions at a table', () => {
  it('go to each character in turn, in the order of the server, and none comes twice', () => {
    expect(offered([ada, bo])).toEqual(['Bo: Who?', 'Ada: Why?', 'Bo: Where?']);
  });

  it('are all for the character who was chosen', () => {
    expect(offered([ada])).toEqual(['Ada: Who?', 'Ada: Why?', 'Ada: How?']);
  });
});
