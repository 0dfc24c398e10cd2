import { describe, expect, it } from 'vitest';
import { Refusal, type World } from './api/client';
import { describeError } from './api/plain';
import { isWatched, menuOf, stageOf } from './front';

const world = (changes: Partial<World>): World => ({ access: 'open', mayOperate: false, stage: 'table', talk: null, ...changes }) as World;

const table = world({});
const map = world({ stage: 'map', talk: 'room' });
const chat = world({ access: 'session', stage: 'wall', talk: 'chat' });
const nest = world({ access: 'session', stage: 'nest' });
const closed = world({ access: 'session', stage: 'map' });
const all = [table, map, chat, nest, closed];

describe('a world', () => {
  it('shows its stage, or only its portraits if the visitor may not listen', () => {
    expect(all.map(stageOf)).toEqual(['table', 'map', 'wall', 'nest', 'wall']);
    expect(all.map(isWatched)).toEqual([true, true, false, false, false]);
  });

  it('shows an administrator everything except what people say in private', () => {
    const operated = all.map((one) => ({ ...one, mayOperate: true }));
    expect(operated.map(stageOf)).toEqual(['table', 'map', 'wall', 'nest', 'map']);
    expect(operated.map(isWatched)).toEqual([true, true, false, false, true]);
  });
});

it('the menu has no entries for features that the server lacks', () => {
  expect(menuOf([table])).toEqual(['home']);
  expect(menuOf([nest])).toEqual(['home', 'you']);
  expect(menuOf([chat])).toEqual(['home', 'cards', 'talks', 'you']);
  expect(menuOf(all)).toEqual(['home', 'cards', 'talks', 'you']);
});

it('the menu leads the operator to the server, and people to what they have in closed worlds', () => {
  expect(menuOf([{ ...chat, mayOperateServer: true }])).toEqual(['home', 'cards', 'talks', 'you', 'server']);
  expect(menuOf([table], true)).toEqual(['home', 'cards', 'talks', 'you']);
});

it('error messages for visitors mention no setting, route or command', () => {
  const told = (status: number, detail: string): string => describeError(new Refusal('any', status, detail));
  expect(told(401, 'the world is for signed-in people (access = "session")')).toBe('Sign in to see this.');
  expect(told(409, 'nobody is there: parlor run bot')).toBe('That is not possible here.');
  expect(told(409, 'it stays: load a save, or use "may_edit"')).toBe('It stays: load a save.');
  expect(told(422, 'nobody talks with themselves')).toBe('Nobody talks with themselves.');
});
