import { expect, test } from 'vitest';
import type { Bot } from '../api/questions';
import { meet, type Guest } from './crowd';

const NOON = Date.parse('2026-01-31T12:00:00Z');

const bot = (name: string, since = '2026-01-31T11:00:00Z'): Bot => ({
  name,
  world: 'chatter',
  since,
  lastSeen: since,
  inbox: `chatter.${name}`,
  dialect: 'gibberish',
  busy: 0,
  foreign: false,
});
const state = (guests: readonly Guest[]): string[] =>
  guests.map(({ name, fresh, goneAt }) => `${name}${fresh ? ' came' : ''}${goneAt === null ? '' : ' gone'}`);

test('a bot that has just joined is marked, and one that has left stays listed briefly', () => {
  const first = meet([], [bot('abc'), bot('def')], false, NOON);
  expect(state(first)).toEqual(['abc', 'def']);
  const second = meet(first, [bot('def'), bot('eve', '2026-01-31T11:59:58Z')], false, NOON + 2_000);
  expect(state(second)).toEqual(['abc gone', 'def', 'eve came']);
  const later = meet(second, [bot('def'), bot('eve', '2026-01-31T11:59:58Z')], false, NOON + 12_000);
  expect(state(later)).toEqual(['def', 'eve']);
});

test('a bot that was pushed to the next page is not marked as gone', () => {
  const before = meet([], [bot('abc'), bot('def')], true, NOON);
  expect(state(meet(before, [bot('aaa'), bot('abc')], true, NOON))).toEqual(['aaa', 'abc']);
});

test('a bot that returns is listed as present again', () => {
  const gone = meet(meet([], [bot('abc'), bot('def')], false, NOON), [bot('def')], false, NOON);
  expect(state(meet(gone, [bot('abc'), bot('def')], false, NOON))).toEqual(['abc', 'def']);
});
