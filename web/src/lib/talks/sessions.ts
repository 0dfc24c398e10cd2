// A signed-in person's requests about their talks for two.

import { ask, client } from '../api/client';
import { checkRecognised } from '../api/recognise';
import type { components, paths } from '../api/schema';
import { checkSize, fileBody } from '../api/upload';
import type { DetailChanges } from './details';
import { keepLink } from './rooms';

export type Session = components['schemas']['SessionShape'];
export type ImportEstimate = components['schemas']['ImportEstimate'];
type ImportChoices = Omit<paths['/me/sessions/import']['post']['parameters']['query'], 'character'>;

const PAGE = 50;
const FILE_MIB_MAX = 32;

const withId = (id: string) => ({ params: { path: { id } } });

async function chatBody(file: File): Promise<ReturnType<typeof fileBody>> {
  checkSize(file, FILE_MIB_MAX, 'split it into several files');
  await checkRecognised(file);
  return fileBody(file);
}

type Page = { items: Session[]; next: string | null };

/** The wanted sessions of the first page that has any, newest first; with `character` (an id), only those with that character. */
async function firstPage(isWanted: (session: Session) => boolean, cursor: string | null, character?: string): Promise<Page> {
  let next = cursor;
  for (;;) {
    const query = { limit: PAGE, ...(next === null ? {} : { cursor: next }), ...(character ? { character_id: character } : {}) };
    const page: { items: Session[]; nextCursor: string | null } = await ask(client.GET('/me/sessions', { params: { query } }));
    const items = page.items.filter(isWanted);
    next = page.nextCursor;
    if (items.length > 0 || next === null) return { items, next };
  }
}

/** Makes a new chat with this character from an exported one. */
async function importChat(character: string, file: File, choices: ImportChoices): Promise<components['schemas']['ImportedSession'] & { isNew: boolean }> {
  const request = client.POST('/me/sessions/import', { params: { query: { character, ...choices } }, ...(await chatBody(file)) });
  return { ...(await ask(request)), isNew: (await request).response.status === 201 };
}

export const sessions = {
  /** One page of sessions. Those in which nothing was said or chosen are not worth resuming. */
  page: (cursor: string | null, character?: string) => firstPage(({ lines, prepared }) => lines > 0 || prepared === true, cursor, character),
  find: async (id: string, character: string) => (await firstPage((session) => session.id === id, null, character)).items[0] ?? null,
  begin: (body: components['schemas']['NewSession']) => ask(client.POST('/me/sessions', { body })),
  /** The latest lines before this order, oldest first. */
  linesBefore: async (id: string, before: number, limit: number) =>
    (await ask(client.GET('/me/sessions/{id}/messages', { params: { path: { id }, query: { before, limit } } }))).items,
  edit: (id: string, line: string, content: string) =>
    ask(client.PATCH('/me/sessions/{id}/messages/{line}', { params: { path: { id, line }, query: { keep_branches: true } }, body: { content } })),
  restore: (id: string, line: string) =>
    ask(client.PATCH('/me/sessions/{id}/messages/{line}', { params: { path: { id, line } }, body: { restore: true } })),
  dismissAlarm: (id: string) => ask(client.POST('/me/sessions/{id}/false-alarm', withId(id))),
  change: (id: string, body: DetailChanges) => ask(client.PATCH('/me/sessions/{id}', { ...withId(id), body })),
  delete: (id: string) => ask(client.DELETE('/me/sessions/{id}', withId(id))),
  estimateImport: async (character: string, file: File, separate: boolean) =>
    await ask(client.POST('/me/sessions/import/estimate', { params: { query: { character, separate } }, ...(await chatBody(file)) })),
  import: importChat,
  /** Both of these turn the chat into a room with the same id. */
  invite: async (id: string) => keepLink(await ask(client.POST('/me/sessions/{id}/invite', withId(id)))),
  addCharacter: (id: string, character: string) => ask(client.POST('/me/sessions/{id}/characters', { ...withId(id), body: { character } })),
};
