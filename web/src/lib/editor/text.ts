// Positions in a text, and the differences between two texts.

/** The one stretch of `old` that has to be replaced to get `now`. */
export function difference(old: string, now: string): { start: number; end: number; text: string } {
  const shared = Math.min(old.length, now.length);
  let start = 0;
  while (start < shared && old[start] === now[start]) start += 1;
  let tail = 0;
  while (tail < shared - start && old.at(-1 - tail) === now.at(-1 - tail)) tail += 1;
  return { start, end: old.length - tail, text: now.slice(start, now.length - tail) };
}

/** The number of the line at an offset, from 1. */
export const lineAt = (text: string, offset: number): number => text.slice(0, offset).split('\n').length;

/** The offset of a line and a column in characters, both from 1. */
export function offsetOf(text: string, line: number, column: number): number {
  const lines = text.split('\n', line);
  const within = [...(lines.pop() ?? '')].slice(0, column - 1).join('');
  return lines.reduce((sum, above) => sum + above.length + 1, within.length);
}

/** The numbers of the lines of `text` that `other` doesn't have. */
export function linesNotIn(text: string, other: string): number[] {
  const known = new Set(other.split('\n'));
  return text.split('\n').flatMap((line, index) => (known.has(line) ? [] : [index + 1]));
}
