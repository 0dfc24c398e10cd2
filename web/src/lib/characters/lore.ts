// The entries of a lorebook while they are edited.

import { holds } from '../holds';
import type { LoreEntry } from './card';

/** A regular expression between slashes, which may contain commas, or else anything up to a comma. */
const ITEM = /\s*(\/(?:\\.|[^/\\\n])+\/[a-z]*(?=[ \t]*(?:[,，、\n]|$))|[^,，、\n]+)/g;

/** Splits keys or tags at commas and line breaks. An item of `known` that has a comma of its own stays whole. */
export function splitAtCommas(text: string, known: readonly string[] = []): string[] {
  const items = [...text.matchAll(ITEM)].map(([, item = '']) => item.trim()).filter((item) => item !== '');
  for (const whole of known) {
    const parts = splitAtCommas(whole);
    const start = parts.length > 1 ? items.findIndex((_, at) => parts.every((part, offset) => items[at + offset] === part)) : -1;
    if (start >= 0) items.splice(start, parts.length, whole);
  }
  return items;
}

/** The estimate by which the server fills a prompt: four ASCII characters are a token, and so is any other character. */
export function tokensOf(text: string): number {
  const others = text.replace(/\p{ASCII}+/gu, '');
  return Math.ceil((text.length - others.length) / 4) + [...others].length;
}

export const entryHolds = ({ name, keys, content, options }: LoreEntry, words: string): boolean =>
  holds([name, ...keys, ...(options?.secondary_keys ?? []), content].join('\n'), words);

/** A new entry has SillyTavern's defaults. */
export const blankEntry = (): LoreEntry => ({
  name: '',
  keys: [],
  content: '',
  enabled: true,
  constant: false,
  settings: '',
  options: {
    secondary_keys: [],
    logic: 0,
    order: 100,
    position: 0,
    depth: 4,
    probability: 100,
    case_sensitive: false,
    whole_words: true,
    scan_depth: null,
    sticky: 0,
    cooldown: 0,
    delay: 0,
    group: '',
    exclude_recursion: false,
    prevent_recursion: false,
  },
});
