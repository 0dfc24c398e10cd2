// Joins a line and the first piece of its continuation, until the server sends the whole line.

/**
 * A model is asked to repeat the line's last word in full, since the line may have stopped in the
 * middle of it. This removes the repetition.
 */
export function acrossSeam(line: string, piece: string): string {
  const text = line.replace(/…$/, '');
  const lastWord = /[\p{L}\p{N}]+$/u.exec(text.slice(-100))?.[0];
  if (lastWord !== undefined && piece.startsWith(lastWord)) return text + piece.slice(lastWord.length);
  return /\s$/.test(text) || /^\s/.test(piece) ? text + piece : `${text} ${piece}`;
}
