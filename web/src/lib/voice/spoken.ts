// The words of a line that are read aloud: no stage directions, markup, closed folds, code or addresses.

import type { Block, Span } from '../markdown/blocks';
import { GrowingText } from '../markdown/growing';
import { withoutHidden } from '../markdown/tags';

/** Some browsers fall silent in the middle of a longer utterance. */
const PIECE_CHARS_MAX = 200;

/** Square brackets anywhere, and round ones that stand where a sentence would begin. */
const BRACKETED = /\[[^\]\n]*\]|(?<=^|[.!?…"”]\s)\([^)\n]*\)/gm;
/** An action whose closing asterisk is missing, because the answer was cut off. */
const UNCLOSED = /(?<=^|\s)\*[^\s*][^*\n]*$/gm;
/** An action of several paragraphs, which Markdown doesn't take for italics. */
const SPANNING = /(?<=^|\s)\*[^\s*][^*\n]*\n[^*]*[^\s*]\*(?!\*)/g;
const UNSPEAKABLE = /https?:\/\/\S+|[\p{Extended_Pictographic}\p{Emoji_Modifier}]|\u{fe0f}|\u{200d}/gu;

/**
 * Italics are a stage direction, except for one stressed word inside a sentence: "I did *not*." A word that ends like
 * "waves" is taken for an action there too.
 */
const isStress = (before: string, words: string): boolean => /[\p{L}\p{N}] $/u.test(before) && /^[\p{L}’']+$/u.test(words) && !/\p{L}{3}s$/u.test(words);

function wordsOfSpans(spans: readonly Span[]): string {
  let said = '';
  for (const span of spans) {
    const words = 'spans' in span ? wordsOfSpans(span.spans) : span.text;
    if (span.kind !== 'del' && (span.kind !== 'em' || isStress(said, words))) said += words;
  }
  return said;
}

function wordsOfBlock(block: Block): string[] {
  switch (block.kind) {
    case 'paragraph':
    case 'heading':
      return [wordsOfSpans(block.spans)];
    case 'fold':
      return block.isOpen ? [wordsOfSpans(block.summary), ...block.blocks.flatMap(wordsOfBlock)] : [];
    case 'quote':
    case 'centred':
      return block.blocks.flatMap(wordsOfBlock);
    case 'list':
      return block.items.flatMap(({ blocks }) => blocks.flatMap(wordsOfBlock));
    case 'table':
      return [block.head, ...block.rows].map((row) => row.map(wordsOfSpans).join(', '));
    default:
      return [];
  }
}

/** The line's words in pieces that end with a sentence. Empty if the line has nothing to say. */
export function spokenPieces(line: string): string[] {
  const blocks = new GrowingText().blocksOf(withoutHidden(line).replace(/\r\n?/g, '\n').replace(SPANNING, '')).flatMap(wordsOfBlock);
  const words = blocks.map((text) => text.trim().replace(UNCLOSED, '').replace(BRACKETED, '').replace(UNSPEAKABLE, '')).join('\n');

  const pieces: string[] = [];
  for (const sentence of words.split(/(?<=[.!?…])\s|(?<=[。！？])|\n/)) {
    if (!/[\p{L}\p{N}]/u.test(sentence)) continue;
    const next = sentence.replace(/\s+/g, ' ').trim();
    const last = pieces.at(-1);
    // A heading or an item has no full stop, so it needs a piece of its own for the pause after it.
    const isJoined = last !== undefined && /[.!?…]$/.test(last) && last.length + next.length < PIECE_CHARS_MAX;
    pieces.push(isJoined ? `${pieces.pop()} ${next}` : next);
  }
  return pieces;
}
