import { expect, it } from 'vitest';
import { below, valueAt, withChange } from './document';
import { sectionOf } from './sections';
import { difference, offsetOf } from './text';
import { shownValue, typedValue } from './values';

it('reaches keys with slashes, and creates no table in order to remove a key', () => {
  const pointer = below('/answers', 'a/b~c');
  expect(valueAt(withChange({}, { op: 'set', pointer, value: 1 }), pointer)).toBe(1);
  expect(withChange({}, { op: 'remove', pointer })).toEqual({});
});

it('takes an empty field as no value, and zero as one', () => {
  expect([typedValue('line', ' '), typedValue('lines', '\n'), typedValue('number', '0')]).toEqual([undefined, undefined, 0]);
  expect(typedValue('lines', 'tea \n\nrain\n')).toEqual(['tea', 'rain']);
});

it('does not offer a value that its field would damage', () => {
  expect([shownValue('lines', ['two\nlines']), shownValue('lines', 'tea'), shownValue('line', 7)]).toEqual([null, null, null]);
});

it('shows problems with friends and opinions under Bonds', () => {
  const pointers = ['/characters/0/friends/1', '/characters/0/answers/about-bo', '/characters/0/answers/about-me', '/dialects/x', ''];
  expect(pointers.map(sectionOf)).toEqual(['Relationships', 'Relationships', 'Cast', null, null]);
});

it('finds places in a text by characters, and replaces only what differs', () => {
  expect(offsetOf('a\n😀bc', 2, 3)).toBe(5);
  expect(difference('a = "Bo"', 'a = "Booo"')).toEqual({ start: 7, end: 7, text: 'oo' });
});
