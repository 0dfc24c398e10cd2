import { expect, it } from 'vitest';
import { spansOf } from './marks';

it('tells actions and stress from what is said', () => {
  expect(spansOf('*She smiles.* You are **late**.')).toEqual([
    { text: 'She smiles.', mark: 'action' },
    { text: ' You are ', mark: null },
    { text: 'late', mark: 'stress' },
    { text: '.', mark: null },
  ]);
});

it.each(['2 * 3 * 4', '*half an action', '* one\n* two', '<b>bold</b>'])('leaves %j as it is', (text) => {
  expect(spansOf(text)).toEqual([{ text, mark: null }]);
});
