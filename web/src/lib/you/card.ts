// Card files go to the server's reader. What it finds fills in the form, so the user sees it before it is stored.

import { ask, client, describe } from '../api/client';
import type { components } from '../api/schema';
import { checkSize, fileBody } from '../api/upload';
import { gallery } from '../talks/gallery.svelte';

type Schemas = components['schemas'];
export type CardContents = Schemas['CardContents'];
export type CardText = Schemas['CardTextShape'];
export type LoreEntry = Schemas['LoreEntryShape'];

/** What became of one of several files. */
export interface CardResult {
  file: string;
  isMade: boolean;
  words: string;
  warnings: string[];
}

const UPLOAD_MIB_MAX = 64;

export const blankText = (): CardText => ({
  nickname: '',
  description: '',
  personality: '',
  scenario: '',
  examples: '',
  instructions: '',
  closing_instructions: '',
  creator_notes: '',
  greeting: '',
  alternate_greetings: [],
  group_greetings: [],
  lore: [],
});

export async function uploadCard(file: File): Promise<CardContents> {
  checkSize(file, UPLOAD_MIB_MAX, 'export it without its extra pictures and sounds');
  return await ask(client.POST('/api/characters/read-card', fileBody(file)));
}

export async function uploadLorebook(file: File): Promise<Schemas['LorebookContents']> {
  checkSize(file, UPLOAD_MIB_MAX, 'choose a smaller lorebook');
  return await ask(client.POST('/api/characters/read-lorebook', fileBody(file)));
}

/** The texts of one of this person's characters, with their macros. */
export const textOf = (id: string): Promise<CardText> => ask(client.GET('/api/characters/id/{id}/text', { params: { path: { id } } }));

export function pictureOf({ picture }: CardContents): Blob | null {
  return picture === null ? null : new Blob([Uint8Array.from(atob(picture), (char) => char.charCodeAt(0))]);
}

/** Makes a private character from a card as it is. It never fails: the result says what went wrong. */
export async function importCard(file: File): Promise<CardResult> {
  const result: CardResult = { file: file.name, isMade: false, words: '', warnings: [] };
  try {
    const found = await uploadCard(file);
    const made = await gallery().make({ name: found.name, likes: found.likes, whole_card: found.whole_card });
    Object.assign(result, { isMade: true, words: `${made.name} was created.`, warnings: found.warnings });

    const picture = pictureOf(found);
    if (picture !== null) await gallery().paint(made, picture);
  } catch (error) {
    if (result.isMade) result.warnings.push(`the picture is left out: ${describe(error)}`);
    else result.words = `Not imported: ${describe(error)}`;
  }
  return result;
}
