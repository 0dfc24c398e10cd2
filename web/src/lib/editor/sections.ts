// The editor's tabs, and which of them has the form for a place in the file.

import { keysOf } from './document';

export const SECTIONS = ['World', 'Cast', 'Relationships', 'Places', 'Facts', 'Values', 'Actions'] as const;
export type Section = (typeof SECTIONS)[number];

const BY_TABLE = new Map<string | undefined, Section>([
  ['world', 'World'],
  ['mechanics', 'World'],
  ['topics', 'World'],
  ['answers', 'World'],
  ['characters', 'Cast'],
  ['places', 'Places'],
  ['facts', 'Facts'],
  ['values', 'Values'],
  ['actions', 'Actions'],
]);

/** The start of the key under which a character says what they think of another. */
export const ABOUT = 'about-';

/** `about-me` is a question of its own: what the character thinks of the person. */
export const isAboutOther = (question: string): boolean => question.startsWith(ABOUT) && question !== 'about-me';

/** Null if the place can only be edited in the text. */
export function sectionOf(pointer: string): Section | null {
  const [table, , key, question = ''] = keysOf(pointer);
  const isBond = table === 'characters' && (key === 'friends' || (key === 'answers' && isAboutOther(question)));
  return isBond ? 'Relationships' : (BY_TABLE.get(table) ?? null);
}
