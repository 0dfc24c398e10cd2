// Finding words in what the page holds, and showing where they occur.

/** Removes case and accents. */
const folded = (text: string): string => text.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();

const wordsOf = (query: string): string[] => folded(query).split(/\s+/).filter((word) => word !== '');

/** Whether each word of the query occurs in one of the texts. */
export function matches(query: string, ...texts: readonly (string | null | undefined)[]): boolean {
  const all = folded(texts.join('\n'));
  return wordsOf(query).every((word) => all.includes(word));
}

export interface Piece {
  text: string;
  isFound: boolean;
}

/** The excerpt's length before the first match, and its total length, in characters. */
const LEAD_CHARS = 50;
const EXCERPT_CHARS = 220;

/** The part of a text around the first word of the query, split into matches and the text between them. */
export function excerpt(text: string, query: string): Piece[] {
  const chars = [...text];
  const parts = chars.map(folded);
  /** For each unit of the folded text, the letter that it comes from. */
  const origins = parts.flatMap((part, at) => Array.from({ length: part.length }, () => at));
  const all = parts.join('');
  const found = new Set<number>();
  for (const word of wordsOf(query)) {
    for (let at = all.indexOf(word); at >= 0; at = all.indexOf(word, at + word.length)) {
      for (const origin of origins.slice(at, at + word.length)) found.add(origin);
    }
  }
  const first = chars.findIndex((_, at) => found.has(at));
  const start = Math.max(0, Math.min(first - LEAD_CHARS, chars.length - EXCERPT_CHARS));
  const pieces: Piece[] = start > 0 ? [{ text: '…', isFound: false }] : [];
  for (const [offset, char] of chars.slice(start, start + EXCERPT_CHARS).entries()) {
    const last = pieces.at(-1);
    // An accent stays with its letter.
    const isFound = parts[start + offset] === '' ? last?.isFound === true : found.has(start + offset);
    if (last?.isFound === isFound) last.text += char;
    else pieces.push({ text: char, isFound });
  }
  return start + EXCERPT_CHARS < chars.length ? [...pieces, { text: '…', isFound: false }] : pieces;
}
