import { describe, expect, it } from 'vitest';
import { type Branch, type KnownLine, treesOf, wayTo } from './trees';
import { searchWordsOf } from './words';

const line = (id: string, passesOn: string | null): KnownLine => ({
  id,
  conversationId: 'c',
  order: 1,
  talk: 'world',
  from: id.toUpperCase(),
  audience: [],
  text: '',
  at: '2026-01-31T12:00:00Z',
  passesOn,
});
const lines = [line('a', null), line('b', 'a'), line('c', 'b'), line('d', 'a'), line('e', 'not found')];
const drawn = ({ line, branches }: Branch): string => line.id + (branches.length > 0 ? `(${branches.map(drawn).join('')})` : '');

describe('a line of gossip', () => {
  it('is listed under the line that it passes on, or at the top if that was not found', () => {
    expect(treesOf(lines, []).map(drawn)).toEqual(['a(b(c)d)', 'e']);
  });

  it('is followed back to whoever said it first', () => {
    expect(wayTo('c', lines).map(({ id }) => id)).toEqual(['a', 'b', 'c']);
  });

  it('is searched for by its longest words', () => {
    expect(searchWordsOf('Oh, I do so like a meatball sandwich, don’t you? A big one!')).toBe('Oh like meatball sandwich don’t you big one');
    expect(searchWordsOf('…!')).toBe('');
  });
});
