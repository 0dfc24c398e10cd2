import { describe, expect, it } from 'vitest';
import type { Message } from '../api/client';
import { asRead, headline } from './quarrels';

const line = (id: string, from: string, to: string): Message => ({ id, from, to: [to] }) as Message;
const quarrel = { topic: null, insults: [line('1', 'Ross', 'Joey'), line('2', 'Joey', 'Ross')], holders: ['Joey', 'Ross'], apology: line('3', 'Ross', 'Joey') };

describe('a quarrel', () => {
  it('is told only as far as its lines have been shown', () => {
    const after = (shown: number): string[] => asRead([quarrel], (id) => Number(id) > shown).map(headline);
    expect([0, 1, 2, 3].map(after)).toEqual([[], ['Joey is cross with Ross'], ['Joey and Ross are cross with each other'], ['Joey and Ross have made up']]);
  });

  it('is held by whoever made the accusation', () => {
    expect(headline({ topic: null, insults: [line('1', 'Ross', 'Joey')], holders: ['Ross'], apology: null })).toBe('Ross is cross with Joey');
  });
});
