// The marks of role-play in a line: *actions*, and **stress**. All else is plain text.

export interface Span {
  text: string;
  mark: 'action' | 'stress' | null;
}

/** A mark hugs its words and stays within a paragraph, so that "2 * 3 * 4" is arithmetic. */
const MARKED = /(\*{1,2})([^\s*](?:[^*\n]*[^\s*])?)\1/g;

/** A line in its parts, without the asterisks that mark them. */
export function spansOf(line: string): Span[] {
  const spans: Span[] = [];
  let at = 0;
  for (const { 0: whole, 1: stars, 2: text = '', index } of line.matchAll(MARKED)) {
    spans.push({ text: line.slice(at, index), mark: null }, { text, mark: stars === '*' ? 'action' : 'stress' });
    at = index + whole.length;
  }
  spans.push({ text: line.slice(at), mark: null });
  return spans.filter(({ text }) => text !== '');
}

/** A line without its marks. */
export const plainOf = (line: string): string =>
  spansOf(line)
    .map(({ text }) => text)
    .join('');
