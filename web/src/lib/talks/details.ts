// What the owner chooses for a talk of either kind.

import type { components } from '../api/schema';

type Schemas = components['schemas'];

export type Details = Pick<Schemas['SessionShape'], 'title' | 'greeting' | 'greeting_number' | 'greeting_edited' | 'note' | 'blank' | 'separate' | 'persona' | 'reply_length' | 'date' | 'story'>;
/** Fields that are omitted stay unchanged. */
export type DetailChanges = Schemas['TalkWish'];

export const TITLE_CHARS_MAX = 80;
export const NOTE_CHARS_MAX = 2_000;
export const DATE_CHARS_MAX = 80;

/** A talk's `date` as the form holds it. `day` and `words` count only for the kind of the same name. */
export interface DateChoice {
  kind: '' | 'real' | 'none' | 'day' | 'words';
  day: string;
  words: string;
}

export function parseDate(date: string): DateChoice {
  if (date === '' || date === 'real' || date === 'none') return { kind: date, day: '', words: '' };
  return /^\d{4}-\d\d-\d\d$/.test(date) ? { kind: 'day', day: date, words: '' } : { kind: 'words', day: '', words: date };
}

export function formatDate(choice: DateChoice): string {
  return choice.kind === 'day' || choice.kind === 'words' ? choice[choice.kind].trim() : choice.kind;
}
