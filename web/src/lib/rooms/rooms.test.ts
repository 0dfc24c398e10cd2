import { describe, expect, it } from 'vitest';
import type { Member, RoomLine } from '../talks/rooms';
import { joinPath, joinTargetOf, press, takePress } from '../talks/begin';
import { audienceOf, merged } from './lines';

const members: Member[] = ['Ann', 'Bob', 'Ines', 'Wren'].map((name, at) => ({ seat: at + 1, name, role: 'user', character: null, companion: null, present: true }));
const line = (order: number, heard_by: string[] = [], whisper = false): RoomLine => ({
  id: `line-${order}`,
  order,
  role: 'user',
  from: 'Ann',
  seat: 1,
  content: 'Hello.',
  to: [],
  whisper,
  heard_by,
  timestamp: '2026-01-31T12:00:00Z',
});

describe('the lines of a room', () => {
  it('stand in their order, once each, however they came', () => {
    expect(merged([line(4), line(7)], [line(7), line(1)]).map(({ order }) => order)).toEqual([1, 4, 7]);
  });

  it('tell who heard them only where somebody did not, the shorter way', () => {
    expect(audienceOf(line(1, ['Ann', 'Bob', 'Ines', 'Wren']), members)).toBeNull();
    expect(audienceOf(line(1, ['Ann', 'Ines', 'Wren']), members)).toEqual({ heard: false, names: ['Bob'] });
    expect(audienceOf(line(1, ['Ann', 'Ines']), members)).toEqual({ heard: true, names: ['Ines'] });
    expect(audienceOf(line(1, ['Ann', 'Ines', 'Wren'], true), members)).toEqual({ heard: true, names: ['Ines', 'Wren'] });
  });
});

describe('joining in', () => {
  it('is done once for a press, and never for an address alone', () => {
    const target = { world: 'a&b', place: 'library' };
    expect(joinTargetOf(new URL(joinPath(target), 'http://parlor.test').searchParams)).toEqual(target);
    expect(takePress(target)).toBe(false);
    press(target);
    expect([takePress(target), takePress(target)]).toEqual([true, false]);
  });
});
