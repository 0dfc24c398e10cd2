// What the owner chooses for a talk of either kind.

import type { components } from '../api/schema';

type Schemas = components['schemas'];

export type Details = Pick<Schemas['SessionShape'], 'title' | 'greeting' | 'greeting_number' | 'note' | 'blank' | 'persona'>;
/** Fields that are omitted stay unchanged. */
export type DetailChanges = Schemas['TalkWish'];

export const TITLE_CHARS_MAX = 80;
export const NOTE_CHARS_MAX = 2_000;
