// Asterisks that multiply. Markdown would read those of `2*r*r + a**2 + b**2` as emphasis, and they would be lost.

/** Stands for such an asterisk while marks are read. Unicode keeps this code for a program's own use. */
const STAND_IN = '\uFDD0';

/** Scripts that set no spaces, or join small words on, have real emphasis within a word, so their letters don't count. */
const OPERAND = String.raw`\p{sc=Latin}\p{sc=Greek}\p{N}`;
const BETWEEN_OPERANDS = new RegExp(String.raw`(?<=[${OPERAND})\]])\*{1,2}(?=[${OPERAND}])|(?<=[\p{N})])\*{1,2}(?=\()`, 'gu');
/** As in `**A**pple`. */
const STRESSED_START = /^[\p{Ps}\p{Pi}"']?(\*{1,2})[^*]+\1[^*]*$/u;

/** The same text, and as long, with nothing that multiplies looking like a mark. */
export const hideArithmetic = (text: string): string =>
  text.replace(/\S+/g, (word) => (!word.includes('*') || STRESSED_START.test(word) ? word : word.replace(BETWEEN_OPERANDS, (stars) => STAND_IN.repeat(stars.length))));

export const showArithmetic = (text: string): string => text.replaceAll(STAND_IN, '*');
