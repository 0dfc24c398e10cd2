// A signed-in person's requests about their talks for two.

import { ask, client } from '../api/client';
import type { components } from '../api/schema';

export type Session = components['schemas']['SessionShape'];

const PAGE = 50;

export const sessions = {
  /**
   * One page of sessions, newest first; with `character` (an id), only those with that character. Sessions without
   * lines are not worth resuming.
   */
  async page(cursor: string | null, character?: string): Promise<{ items: Session[]; next: string | null }> {
    let next = cursor;
    for (;;) {
      const query = { limit: PAGE, ...(next === null ? {} : { cursor: next }), ...(character ? { character_id: character } : {}) };
      const page: { items: Session[]; nextCursor: string | null } = await ask(client.GET('/me/sessions', { params: { query } }));
      const items = page.items.filter(({ lines }) => lines > 0);
      next = page.nextCursor;
      if (items.length > 0 || next === null) return { items, next };
    }
  },
  /** The latest lines before this order, oldest first. */
  linesBefore: async (id: string, before: number, limit: number) =>
    (await ask(client.GET('/me/sessions/{id}/messages', { params: { path: { id }, query: { before, limit } } }))).items,
  edit: (id: string, line: string, content: string) =>
    ask(client.PATCH('/me/sessions/{id}/messages/{line}', { params: { path: { id, line } }, body: { content } })),
  rename: (id: string, title: string) => ask(client.PATCH('/me/sessions/{id}', { params: { path: { id } }, body: { title } })),
  delete: (id: string) => ask(client.DELETE('/me/sessions/{id}', { params: { path: { id } } })),
};
