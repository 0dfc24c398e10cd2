// Search matches in a text.

import { plainOf } from '../markdown/plain';
import { withoutHidden } from '../markdown/tags';
import { excerpt } from '../talks/search';

export interface Part {
  text: string;
  hit: boolean;
}

/** Splits a text at its marks (offsets in UTF-16 units, as the server gives them). */
export function marked(text: string, marks: readonly { start: number; end: number }[]): Part[] {
  const parts: Part[] = [];
  let at = 0;
  const add = (to: number, hit: boolean): void => {
    if (to > at) parts.push({ text: text.slice(at, to), hit });
    at = Math.max(at, to);
  };
  for (const { start, end } of [...marks].sort((a, b) => a.start - b.start)) {
    add(Math.min(start, text.length), false);
    add(Math.min(end, text.length), true);
  }
  add(text.length, false);
  return parts;
}

/** The server's snippet may begin inside a comment, so a line that hides something gets a new excerpt. */
export function visibleParts(line: string, snippet: readonly Part[]): readonly Part[] {
  if (withoutHidden(line) === line) return snippet;
  const query = snippet.flatMap(({ text, hit }) => (hit ? text : [])).join(' ');
  return excerpt(plainOf(line, { opensFolds: true }), query).map(({ text, isFound }) => ({ text, hit: isFound }));
}
