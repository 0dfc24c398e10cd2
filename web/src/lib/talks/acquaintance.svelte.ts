// What one character remembers of the person, and whether they may write first.

import { ask, client } from '../api/client';
import type { components } from '../api/schema';

type Schemas = components['schemas'];

export class Acquaintance {
  /** What the person allows; null where the character waits for them. */
  checkIn = $state.raw<Schemas['CheckInShape'] | null>(null);

  readonly #params: { path: { id: string } };
  readonly #memoryParams: { path: { id: string }; query: { world?: string } };

  /** `character` is an id, or a slug of `world`. */
  constructor(readonly character: string, world?: string) {
    this.#params = { path: { id: character } };
    this.#memoryParams = { ...this.#params, query: world === undefined ? {} : { world } };
  }

  async loadCheckIn(): Promise<void> {
    const { items } = await ask(client.GET('/me/check-ins'));
    this.checkIn = items.find(({ character_id }) => character_id === this.character) ?? null;
  }

  /** At this time of day, in the person's time zone. */
  async allow(reason: string, time: string, perWeek: number): Promise<void> {
    const body = { reason, time, per_week: perWeek, zone: Intl.DateTimeFormat().resolvedOptions().timeZone };
    this.checkIn = await ask(client.PUT('/me/check-ins/{id}', { params: this.#params, body }));
  }

  async endCheckIns(): Promise<void> {
    await ask(client.DELETE('/me/check-ins/{id}', { params: this.#params }));
    this.checkIn = null;
  }

  /** All that is remembered as one text; null where nothing lasts beyond a talk. */
  async remembered(): Promise<string | null> {
    const { lasting, text, told } = await ask(client.GET('/me/memories/{id}', { params: this.#memoryParams }));
    return lasting ? [text, ...told].filter((part) => part !== '').join('\n') : null;
  }

  async correct(text: string): Promise<void> {
    await ask(client.PUT('/me/memories/{id}', { params: this.#memoryParams, body: { text } }));
  }

  async forget(): Promise<void> {
    await ask(client.DELETE('/me/memories/{id}', { params: this.#memoryParams }));
  }
}
