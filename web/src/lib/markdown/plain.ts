// A line as a preview in a list. The lists are also on Home, which doesn't load the reader of Markdown, and a preview
// may be cut anywhere, so this only takes the usual marks away.

import { hideArithmetic, showArithmetic } from './arithmetic';

/** A code that Unicode keeps for a program's own use. */
const CODE_PLACE = '\uFDD1';

const CODE = /^ {0,3}```.*\n?([\s\S]*?)(?:^ {0,3}```|(?![\s\S]))|`([^`\n]+)`/gm;
const RULE = /^[ |:]*[-*_]{3}[-*_ |:]*$/gm;
const LINE_MARKS = /^ *(?:(?:#{1,6}|[-*+]) +|> ?)+/gm;
const TABLE_ROW = /^\|(.*)\| *$/gm;
const LINK = /!?\[([^[\]\n]+)\]\([^\s()]*\)/g;
/** A mark hugs its words, so that "2 * 3 * 4" is arithmetic. The innermost come first. */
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

/** A line's words on one line, without their marks. */
export function plainOf(line: string): string {
  // Code keeps every character, so it is set aside meanwhile.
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
