import { describe, expect, it } from 'vitest';
import { formatDate, parseDate } from './details';
import { parse } from './frames';
import { audienceInShort, lineOf, lineOfHash, merged, renamed, type Seating, type TalkLine, updated } from './lines';
import { linked } from './links';
import { helpNotes } from './notes';
import { asBegun, saidSince } from './overtaking';
import type { Member } from './rooms';
import { acrossSeam } from './seam';
import { excerpt, matches } from './search';
import { pathOf, press, takePress, targetOf } from './target';
import { LineWindow, SHOWN_FIRST, SHOWN_MAX } from './window.svelte';

const line = (order: number, more = {}): TalkLine => lineOf({ id: `line-${order}`, order, role: 'ai', content: 'Hello.', timestamp: 'now', ...more });
const orders = (lines: readonly TalkLine[]): number[] => lines.map(({ order }) => order);

describe('frames', () => {
  it('are parsed by their type', () => {
    expect(parse('{"type":"connection","session_id":"s","character":"Tony"}')).toEqual({ type: 'connection', session_id: 's', character: 'Tony' });
    expect(parse('{"type":"ai_response","id":"a","content":"hi"}')).toMatchObject({ id: 'a', content: 'hi' });
    expect(parse('{"type":"error","code":"too_fast","message":"slow","retry_after":2}')).toMatchObject({ retry_after: 2 });
  });

  it.each(['', '7', 'null', '[]', '{"type":"echo"}', '{', undefined])('that are invalid are ignored: %s', (data) => {
    expect(parse(data)).toBeNull();
  });
});

describe('lines', () => {
  it('have the same shape in chats and rooms, except for the seating', () => {
    const atTable = line(1, { seat: 2, from: 'Ines', heard_by: ['Ann'], versions: ['a', 'b'], chosen: 1 });
    expect(atTable).toMatchObject({ versions: { count: 2, chosen: 1 }, seating: { seat: 2, from: 'Ines', isWhisper: false } });
    expect(line(1)).toEqual({ ...atTable, versions: null, seating: null });
  });

  it('are merged in order and without duplicates', () => {
    expect(orders(merged([line(4), line(7)], [line(7), line(1)]))).toEqual([1, 4, 7]);
  });

  it('keep their help note until they change', () => {
    const helped = [line(1, { help: 'Call 988.' })];
    expect(merged(helped, [line(1)])[0]?.help).toBe('Call 988.');
    expect(updated(helped, [line(1, { content: 'Other.' }), line(2)])).toMatchObject([{ text: 'Other.', help: null }]);
  });

  it('show their audience only if somebody missed them, using the shorter list', () => {
    const members: Member[] = ['Ann', 'Bob', 'Ines', 'Wren'].map((name, at) => ({ seat: at + 1, name, role: 'user', character: null, companion: null, present: true }));
    const told = (heardBy: string[], isWhisper = false) => audienceInShort({ seat: 1, from: 'Ann', to: [], isWhisper, heardBy } satisfies Seating, members);
    expect(told(['Ann', 'Bob', 'Ines', 'Wren'])).toBeNull();
    expect(told(['Ann', 'Ines', 'Wren'])).toEqual({ words: 'Not heard by', names: ['Bob'] });
    expect(told(['Ann', 'Ines'])).toEqual({ words: 'Heard only by', names: ['Ines'] });
    expect(told(['Ann', 'Ines', 'Wren'], true)).toEqual({ words: 'Heard only by', names: ['Ines', 'Wren'] });
  });

  it('keep their speaker’s name after a change of persona, and don’t count the speaker as a listener', () => {
    const seated = (...all: string[]): Member[] => all.map((name, seat) => ({ seat, name, role: 'user', character: null, companion: null, present: true }));
    const now = seated('Vex', 'Bob', 'Ines');
    const whisper = line(1, { seat: 0, from: 'Ann', whisper: true, heard_by: ['Ann', 'Bob'] });
    const seating = renamed([whisper], seated('Ann', 'Bob', 'Ines'), now)[0]?.seating;
    expect(seating?.from).toBe('Ann');
    expect(seating && audienceInShort(seating, now)?.names).toEqual(['Bob']);
  });

  it('that were said during an answer are shown below it, in order', () => {
    const said = [line(1), ...[2, 3, 4].map((order) => line(order, { role: 'user' }))];
    expect(['line-1', 'line-2', 'line-4', null].map((answered) => orders(saidSince(said, answered)))).toEqual([[2, 3, 4], [3, 4], [], []]);
    expect(orders(saidSince([...said, line(5), line(6, { role: 'user' })], 'line-4'))).toEqual([6]);
    expect(orders(asBegun([...said, line(5), line(6)], { 'line-3': 5, 'line-4': 5 }))).toEqual([1, 2, 5, 3, 4, 6]);
  });

  it('are identified by a URL fragment', () => {
    const id = '0198f3b0-0000-7000-8000-000000000001';
    expect([lineOfHash(`#m-${id}`), lineOfHash('#main'), lineOfHash('')]).toEqual([id, null, null]);
  });
});

describe('a talk’s date', () => {
  it.each([
    ['', ''],
    ['real', 'real'],
    ['none', 'none'],
    ['1891-11-14', 'day'],
    ['day', 'words'],
    ['1891-11-14, at dusk', 'words'],
  ])('passes through the form unchanged: "%s"', (date, kind) => {
    expect(parseDate(date).kind).toBe(kind);
    expect(formatDate(parseDate(date))).toBe(date);
  });
});

describe('the window on a long talk', () => {
  const all = Array.from({ length: 5_000 }, (_, at) => line(2 * at + 1));

  it('reaches every line on the way up and down, and never grows beyond its bound', () => {
    const view = new LineWindow(() => all);
    expect([view.end - view.start, view.isAtEnd]).toEqual([SHOWN_FIRST, true]);
    for (let top = view.start; top > 0; top = view.start) {
      view.earlier();
      expect(view.start < top && view.end > top && view.end - view.start <= SHOWN_MAX).toBe(true);
    }
    for (let bottom = view.end; !view.isAtEnd; bottom = view.end) {
      view.later();
      expect(view.start < bottom && view.end > bottom && view.end - view.start <= SHOWN_MAX).toBe(true);
    }
  });

  it('keeps showing the same lines when others are added before and after them', () => {
    let loaded = all.slice(2_000, 2_100);
    const view = new LineWindow(() => loaded);
    view.hold();
    const first = loaded[view.start];
    loaded = all;
    expect([loaded[view.start], view.end - view.start]).toEqual([first, SHOWN_MAX]);
  });
});

describe('searching', () => {
  it('requires every word, ignoring case and accents', () => {
    expect([matches('ZOE sails', 'Zoë', 'She sails.'), matches('zoe rows', 'Zoë'), matches('', 'Zoë'), matches('茶', '我喜欢茶')]).toEqual([true, false, true, true]);
  });

  it('highlights the match, even far into a line', () => {
    const pieces = excerpt(`${'word '.repeat(100)}😀 Café ${'more '.repeat(100)}`, 'cafe');
    expect(pieces.filter(({ isFound }) => isFound)).toEqual([{ text: 'Café', isFound: true }]);
    expect([pieces[0]?.text[0], pieces.at(-1)?.text]).toEqual(['…', '…']);
  });
});

describe('help', () => {
  const said = (id: string, role: 'user' | 'ai', help: string | null = null, isDeleted = false) => ({ id, role, help, isDeleted });
  const notesOf = (...lines: ReturnType<typeof said>[]) => helpNotes(lines, ({ id, role }) => role === 'user' && id !== 'other');

  it('stands below the answers to its line once the person has gone on', () => {
    const { below, pinned } = notesOf(said('1', 'user', 'a'), said('2', 'ai'), said('3', 'ai'), said('4', 'ai', null, true), said('5', 'user'), said('6', 'ai'));
    expect([[...below], pinned]).toEqual([[['3', 'a']], null]);
  });

  it('is pinned once while the lines of the person come with it, whatever others say', () => {
    const { below, pinned } = notesOf(said('1', 'user', 'a'), said('2', 'ai'), said('3', 'user', 'a'), said('other', 'user'), said('5', 'ai'));
    expect([below.size, pinned]).toEqual([0, { text: 'a', since: '1', through: '3' }]);
  });

  it('is pinned if it arrives with the answer', () => {
    expect(notesOf(said('1', 'user'), said('2', 'ai', 'a')).pinned?.text).toBe('a');
  });

  it('turns phone numbers and sites into links', () => {
    const hrefs = (text: string) => linked(text).flatMap(({ href }) => href ?? []);
    expect(hrefs('Call 988, 116 123 or 0800-0113, 24 hours a day; findahelpline.com has more.')).toEqual([
      'tel:988',
      'tel:116123',
      'tel:08000113',
      'https://findahelpline.com',
    ]);
    expect(linked('Nobody.')).toEqual([{ text: 'Nobody.' }]);
  });
});

describe('a line that is being continued', () => {
  it.each([
    ['She drew her sword and', ' charged', 'She drew her sword and charged'],
    ['She drew her sword and', 'and charged', 'She drew her sword and charged'],
    ['She drew her swo', 'sword', 'She drew her sword'],
    ['One.\n\n', 'Two.', 'One.\n\nTwo.'],
    ['One.', 'Two.', 'One. Two.'],
  ])('repeats no word and adds no extra space: %j + %j', (line, piece, whole) => {
    expect(acrossSeam(line, piece)).toBe(whole);
  });
});

describe('beginning a talk', () => {
  it.each([{ world: 'a&b', place: 'library' }, { world: 'a&b', place: 'hut', scene: 'two' }, { world: 'a&b', with: 'ross' }, { conversation: 'one' }])('happens once per button press, and never from a URL alone: %j', (target) => {
    expect(targetOf(new URL(pathOf(target, 'a&b'), 'http://parlor.test').searchParams)).toEqual(target);
    expect(takePress(target)).toBe(false);
    press(target);
    expect([takePress(target), takePress(target)]).toEqual([true, false]);
  });
});
