// Converts between a key's value and what its field shows.

/** `line` and `text` are strings, and `lines` is a list of strings with one on each line. */
export type TypedKind = 'line' | 'text' | 'lines' | 'number';

/** What the field shows; null if it can't show the value without damaging it. */
export function shownValue(kind: TypedKind, value: unknown): string | null {
  if (value === undefined) return '';
  if (kind === 'number') return typeof value === 'number' ? String(value) : null;
  if (kind !== 'lines') return typeof value === 'string' ? value : null;
  const isPlain = Array.isArray(value) && value.every((entry) => typeof entry === 'string' && !entry.includes('\n'));
  return isPlain ? value.join('\n') : null;
}

/** The value of what was typed; undefined if the field is empty. */
export function typedValue(kind: TypedKind, text: string): unknown {
  if (text.trim() === '') return undefined;
  if (kind === 'number') return Number(text);
  if (kind !== 'lines') return text;
  const lines = text.split('\n').map((line) => line.trim());
  return lines.filter((line) => line !== '');
}
