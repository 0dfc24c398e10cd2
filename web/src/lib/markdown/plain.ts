// Reduces a line to plain text for previews in lists. This only strips common markup, because Home
// shows such lists without loading the Markdown parser, and a preview may be truncated anywhere.

import { hideArithmetic, showArithmetic } from './arithmetic';
import { decodeEntities } from './entities';
import { INLINE_TAGS, isTag, piecesOf } from './tags';

/** A Unicode noncharacter, used as a placeholder for code. */
const CODE_PLACE = '\uFDD1';

const CODE = /^ {0,3}```.*\n?([\s\S]*?)(?:^ {0,3}```|(?![\s\S]))|`([^`\n]+)`/gm;
const RULE = /^[ |:]*[-*_]{3}[-*_ |:]*$/gm;
const LINE_MARKS = /^ *(?:(?:#{1,6}|[-*+]) +|> ?)+/gm;
const TABLE_ROW = /^\|(.*)\| *$/gm;
const LINK = /!?\[([^[\]\n]+)\]\([^\s()]*\)/g;
/**
 * Emphasis markers must touch their words, so "2 * 3 * 4" stays arithmetic. The innermost pair
 * matches first.
 */
const EMPHASIS = /(\*{1,3}|~~)([^\s*~](?:[^*~\n]*[^\s*~])?)\1|(?<![\p{L}\p{N}_])(_{1,2})([^\s_](?:[^_\n]*[^\s_])?)\3(?![\p{L}\p{N}_])/gu;

const withoutEmphasis = (text: string): string => text.replace(EMPHASIS, '$2$4');

function proseOf(text: string): string {
  const bare = hideArithmetic(text)
    .replace(RULE, '')
    .replace(LINE_MARKS, '')
    .replace(TABLE_ROW, (_, cells: string) => cells.replaceAll('|', '·'))
    .replace(LINK, '$1');
  return decodeEntities(showArithmetic(withoutEmphasis(withoutEmphasis(bare))));
}

function withoutTags(line: string, opensFolds: boolean): string {
  let text = '';
  const folds: { isOpen: boolean; isInSummary: boolean }[] = [];
  for (const piece of piecesOf(line)) {
    if (!isTag(piece)) {
      if (folds.every(({ isOpen, isInSummary }) => isOpen || isInSummary)) text += piece.raw;
      continue;
    }

    const { kind, name, attributes } = piece;
    const fold = folds.at(-1);
    if (name === 'details' && kind === 'start') folds.push({ isOpen: opensFolds || attributes.has('open'), isInSummary: false });
    else if (name === 'details') folds.pop();
    else if (name === 'summary' && fold) fold.isInSummary = kind === 'start';
    if (!INLINE_TAGS.has(name)) text += ' ';
  }
  return text;
}

/** Returns the text on a single line, without markup. A closed fold gives only its summary, unless `opensFolds`. */
export function plainOf(line: string, { opensFolds = false } = {}): string {
  return withoutMarkdown(withoutTags(line, opensFolds));
}

/** Like `plainOf`, but tags stay. It is for titles, which a person has typed. */
export function withoutMarkdown(line: string): string {
  // Code must keep every character, so set it aside while the markup is stripped.
  const code: string[] = [];
  const prose = line.replace(CODE, (_, block?: string, span?: string) => {
    code.push(block ?? span ?? '');
    return CODE_PLACE;
  });
  return proseOf(prose)
    .replaceAll(CODE_PLACE, () => code.shift() ?? '')
    .replace(/\s+/g, ' ')
    .trim();
}
