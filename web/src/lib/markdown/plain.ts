// Reduces a line to plain text for previews in lists. This only strips common markup, because Home
// shows such lists without loading the Markdown parser, and a preview may be truncated anywhere.

import { hideArithmetic, showArithmetic } from './arithmetic';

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
  return showArithmetic(withoutEmphasis(withoutEmphasis(bare)));
}

/** Returns the text on a single line, without markup. */
export function plainOf(line: string): string {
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
