// The words by which a line is searched for.

import { withoutHidden } from '../markdown/tags';

const WORDS_MAX = 8;
const CHARS_MAX = 200;

/** The longest words of a line, in their original order, since they identify it best. Empty if it has no words. */
export function searchWordsOf(text: string): string {
  // Split on whitespace only: to the server "weren't" and "3.50" are one word each.
  const words = [...new Set(withoutHidden(text).match(/[\p{L}\p{M}\p{N}](?:\S*[\p{L}\p{M}\p{N}])?/gu) ?? [])];
  const longest = new Set(words.toSorted((a, b) => b.length - a.length).slice(0, WORDS_MAX));
  return [...words.filter((word) => longest.has(word)).join(' ')].slice(0, CHARS_MAX).join('');
}
