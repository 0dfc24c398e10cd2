// The individual entries that a character remembers about the person.

import { ask, client } from '../api/client';
import type { components } from '../api/schema';

export type Entry = components['schemas']['EntryShape'];

/** `id` is an id, or a slug of the query's world or talk. */
export interface NotebookParams {
  path: { id: string };
  query: { world?: string; talk?: string };
}

/** The requests about one character's notebook. */
export function notebookOf(params: NotebookParams) {
  const of = ({ id }: Entry) => ({ ...params, path: { ...params.path, entry: id } });
  return {
    search: async (q: string) => (await ask(client.GET('/me/memories/{id}/entries', { params: { ...params, query: { ...params.query, q } } }))).items,
    add: (text: string) => ask(client.POST('/me/memories/{id}/entries', { params, body: { text } })),
    change: (entry: Entry, body: components['schemas']['EntryChange']) =>
      ask(client.PATCH('/me/memories/{id}/entries/{entry}', { params: of(entry), body })),
    delete: (entry: Entry) => ask(client.DELETE('/me/memories/{id}/entries/{entry}', { params: of(entry) })),
    /** Without `entries`, the text would replace the whole memory. */
    correctSummary: (text: string) => ask(client.PUT('/me/memories/{id}', { params, body: { text, entries: [] } })),
    forget: () => ask(client.DELETE('/me/memories/{id}', { params })),
  };
}

/** Pinned ones first, then the latest. */
export const inOrder = (entries: readonly Entry[]): Entry[] =>
  entries.toSorted((a, b) => Number(b.pinned) - Number(a.pinned) || Date.parse(b.at) - Date.parse(a.at));

/** What was recalled for an answer, best first. */
export async function recalledFor(kind: 'sessions' | 'rooms', id: string, line: string): Promise<Entry[]> {
  return (await ask(client.GET(`/me/${kind}/{id}/messages/{line}/recalled`, { params: { path: { id, line } } }))).items;
}
