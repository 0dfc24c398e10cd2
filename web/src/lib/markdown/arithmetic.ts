// Protects multiplication signs. Markdown would parse the asterisks in `2*r*r + a**2 + b**2` as
// emphasis and drop them.

/**
 * Replaces such an asterisk during parsing. It is a Unicode noncharacter, reserved for internal
 * use.
 */
const STAND_IN = '\uFDD0';

/**
 * Only Latin and Greek letters and digits count. Scripts without spaces, or with attached
 * particles, use real emphasis inside words.
 */
const OPERAND = String.raw`\p{sc=Latin}\p{sc=Greek}\p{N}`;
const BETWEEN_OPERANDS = new RegExp(String.raw`(?<=[${OPERAND})\]])\*{1,2}(?=[${OPERAND}])|(?<=[\p{N})])\*{1,2}(?=\()`, 'gu');
/** As in `**A**pple`. */
const STRESSED_START = /^[\p{Ps}\p{Pi}"']?(\*{1,2})[^*]+\1[^*]*$/u;

/** Replaces multiplication signs with stand-ins. The text keeps its length. */
export const hideArithmetic = (text: string): string =>
  text.replace(/\S+/g, (word) => (!word.includes('*') || STRESSED_START.test(word) ? word : word.replace(BETWEEN_OPERANDS, (stars) => STAND_IN.repeat(stars.length))));

export const showArithmetic = (text: string): string => text.replaceAll(STAND_IN, '*');
