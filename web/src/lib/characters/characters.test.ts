import { expect, it } from 'vitest';
import { blankText } from './card';
import { blankEntry, splitAtCommas, tokensOf } from './lore';
import { combine } from './versions';

const entry = (content: string) => ({ ...blankEntry(), content });
const base = { ...blankText(), name: 'Orla', likes: [], visibility: 'private' as const, lore: [entry('gull'), entry('lamp')] };

it.each([
  ['apple, pear,red fruit, ', ['apple', 'pear', 'red fruit']],
  ['/a{1,2}\\/b/i, and/or, either/or', ['/a{1,2}\\/b/i', 'and/or', 'either/or']],
  ['猫、犬，鳥\nfish', ['猫', '犬', '鳥', 'fish']],
])('keys are split at commas outside patterns: %s', (typed, keys) => {
  expect(splitAtCommas(typed)).toEqual(keys);
});

it('a stored key with a comma stays whole when another is added', () => {
  expect(splitAtCommas('Paris, Texas, desert', ['Paris, Texas'])).toEqual(['Paris, Texas', 'desert']);
});

it('tokens are estimated as the server does', () => {
  expect(tokensOf('Tea, 茶 🍵')).toBe(4);
});

it('changes to different fields and entries are combined', () => {
  const mine = { ...base, greeting: 'Hello.', lore: [entry('tern'), entry('lamp'), entry('mine')] };
  const theirs = { ...base, description: 'Tall.', lore: [entry('gull'), entry('torch'), entry('theirs')] };
  const fields = { ...mine, description: 'Tall.', lore: ['tern', 'torch', 'theirs', 'mine'].map(entry) };
  expect(combine(base, mine, theirs)).toEqual({ fields, clashes: [] });
});

it('different changes to one field are a clash, and equal ones are not', () => {
  const mine = { ...base, name: 'Maeve', greeting: 'Hello.', lore: [entry('lamp')] };
  const theirs = { ...base, name: 'Maeve', greeting: 'Go away.', lore: [entry('tern'), entry('lamp')] };
  expect(combine(base, mine, theirs)).toEqual({ fields: mine, clashes: ['greeting', 'lore'] });
});
