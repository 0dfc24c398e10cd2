// What one character remembers of the person, and whether they may write first.

import { ask, client } from '../api/client';
import type { components } from '../api/schema';
import { notebookOf, type NotebookParams } from './notebook';

type Schemas = components['schemas'];

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

export const endingQuestion = (name: string) => ({ title: `Should ${name} stop writing first?`, text: 'The subject and the time that you have set are deleted.', verb: 'End it' });

export class Acquaintance {
  /** The check-in that the person has allowed, or null if the character never writes first. */
  checkIn = $state.raw<Schemas['CheckInShape'] | null>(null);
  /**
   * The character's id. If they were identified by a slug, it is null until their memory has
   * loaded.
   */
  id = $state<string | null>(null);

  readonly #memoryParams: NotebookParams;

  /** `character` is an id, or a slug of the world or the talk that `where` names. A talk may have its own memory. */
  constructor(readonly character: string, where: NotebookParams['query'] = {}) {
    if (UUID.test(character)) this.id = character;
    this.#memoryParams = { path: { id: character }, query: where };
  }

  get #params(): { path: { id: string } } {
    return { path: { id: this.id ?? this.character } };
  }

  async loadCheckIn(): Promise<void> {
    const { items } = await ask(client.GET('/me/check-ins'));
    this.checkIn = items.find(({ character_id }) => character_id === this.id) ?? null;
  }

  /** Allows check-ins at this time of day, in the person's time zone. */
  async allow(reason: string, time: string, perWeek: number): Promise<void> {
    const body = { reason, time, per_week: perWeek, zone: Intl.DateTimeFormat().resolvedOptions().timeZone };
    this.checkIn = await ask(client.PUT('/me/check-ins/{id}', { params: this.#params, body }));
  }

  async endCheckIns(): Promise<void> {
    await ask(client.DELETE('/me/check-ins/{id}', { params: this.#params }));
    this.checkIn = null;
  }

  async read(): Promise<Schemas['MemoryShape']> {
    const memory = await ask(client.GET('/me/memories/{id}', { params: this.#memoryParams }));
    this.id = memory.character_id;
    return memory;
  }

  get notebook(): ReturnType<typeof notebookOf> {
    return notebookOf(this.#memoryParams);
  }
}
