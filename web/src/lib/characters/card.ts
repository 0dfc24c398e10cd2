// Requests about cards. The page recognises their files, and only the server reads and writes them.

import { ask, client } from '../api/client';
import { checkRecognised } from '../api/recognise';
import type { components } from '../api/schema';
import { checkSize, fileBody } from '../api/upload';

type Schemas = components['schemas'];
export type CardContents = Schemas['CardContents'];
export type CardText = Schemas['CardTextShape'];
export type EditableCharacter = Schemas['EditableCharacter'];
export type LoreEntry = Schemas['LoreEntryShape'];

const UPLOAD_MIB_MAX = 64;
const SMALLER_CARD = 'export it without its extra pictures and sounds';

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
  tags: [],
  note: '',
  creator: '',
  about: '',
  lore: [],
});

export async function uploadCard(file: File): Promise<CardContents> {
  checkSize(file, UPLOAD_MIB_MAX, SMALLER_CARD);
  await checkRecognised(file);
  return await ask(client.POST('/api/characters/read-card', fileBody(file)));
}

export async function uploadLorebook(file: File): Promise<Schemas['LorebookContents']> {
  checkSize(file, UPLOAD_MIB_MAX, 'choose a smaller lorebook');
  await checkRecognised(file);
  return await ask(client.POST('/api/characters/read-lorebook', fileBody(file)));
}

export async function addCard(file: File): Promise<Schemas['AddedCard']> {
  checkSize(file, UPLOAD_MIB_MAX, SMALLER_CARD);
  await checkRecognised(file);
  return await ask(client.POST('/api/characters/add-card', fileBody(file)));
}

/** Like `addCard`, but also knows a card whose character has been edited since. The lorebook replaces the card's own. */
export async function addCardOnce(file: File, lorebook?: File): Promise<Schemas['AddedCard']> {
  const body = lorebook ? new Blob([file, lorebook]) : file;
  checkSize(body, UPLOAD_MIB_MAX, SMALLER_CARD);
  await checkRecognised(file);
  if (lorebook) await checkRecognised(lorebook);
  const query = { once: true, ...(lorebook ? { lorebook_bytes: lorebook.size } : {}) };
  return await ask(client.POST('/api/characters/add-card', { params: { query }, ...fileBody(body) }));
}

/** One of this person's characters, as it is now or in an `earlier` version. */
export const readEditable = (id: string, earlier?: number): Promise<EditableCharacter> =>
  ask(client.GET('/api/characters/id/{id}/editable', { params: { path: { id }, query: earlier === undefined ? {} : { earlier } } }));

/** The card of one of this person's characters, as a file that is named after them. */
export async function cardFileOf(id: string): Promise<File> {
  const params = { path: { id } };
  const [{ label }, card] = await Promise.all([ask(client.GET('/api/characters/id/{id}', { params })), ask(client.GET('/api/characters/id/{id}/card', { params, parseAs: 'blob' }))]);
  return new File([card], label);
}

export function pictureOf({ picture, name }: CardContents): File | null {
  return picture === null ? null : new File([Uint8Array.from(atob(picture), (char) => char.charCodeAt(0))], name);
}
