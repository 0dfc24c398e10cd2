// The characters that are available for a talk for two, including the user's own.

import { ask, client, Refusal } from '../api/client';
import type { components } from '../api/schema';
import { casts } from '../casts.svelte';
import { perVisitor } from '../me.svelte';

export type GalleryCharacter = components['schemas']['GalleryCharacter'];

/** The description of a character. In a change, omitted fields keep their values. */
export type CharacterDraft = Partial<components['schemas']['Wanted']>;

const ASK_AGAIN_MS = 3_000;

const withId = (id: string) => ({ params: { path: { id } } });

class Gallery {
  /** Grows whenever this page has changed one of the user's characters, so that lists are fetched again. */
  edition = $state(0);

  /** Characters fetched by id; null if this person has access to no such character. */
  #met = $state.raw<ReadonlyMap<string, GalleryCharacter | null>>(new Map());
  #asked = new Set<string>();

  /** Undefined until known. It is fetched when it is first asked for. */
  find(id: string): GalleryCharacter | null | undefined {
    if (!this.#asked.has(id)) void this.#meet(id);
    return this.#met.get(id);
  }

  /** Fetches a character again if it has been asked for before. Its card, its world or the user's name may have changed. */
  renew(id: string): void {
    if (this.#met.has(id)) void this.#meet(id);
  }

  async make(draft: CharacterDraft): Promise<GalleryCharacter> {
    return this.#keep(await ask(client.POST('/api/characters', { body: { ...draft, world: null } })));
  }

  async change(id: string, draft: CharacterDraft): Promise<GalleryCharacter> {
    return this.#keep(await ask(client.PATCH('/api/characters/id/{id}', { ...withId(id), body: draft })));
  }

  /** Takes somebody else's public character off all lists. */
  async unlist(id: string, world: string): Promise<void> {
    await ask(client.POST('/api/characters/id/{id}/unlist', withId(id)));
    this.edition += 1;
    casts.renew(world);
  }

  async delete(ids: readonly string[]): Promise<void> {
    try {
      for (const id of ids) {
        if (this.#met.get(id) !== null) await ask(client.DELETE('/api/characters/id/{id}', withId(id)));
        this.#met = new Map(this.#met).set(id, null);
      }
    } finally {
      this.edition += 1;
    }
  }

  #keep(character: GalleryCharacter): GalleryCharacter {
    this.#asked.add(character.id);
    this.#met = new Map(this.#met).set(character.id, character);
    this.edition += 1;
    casts.renew(character.world);
    return character;
  }

  async #meet(id: string): Promise<void> {
    this.#asked.add(id);
    try {
      const found = await ask(client.GET('/api/characters/id/{id}', withId(id)));
      this.#met = new Map(this.#met).set(id, found);
    } catch (error) {
      const isFinal = error instanceof Refusal && error.status >= 400 && error.status < 429;
      if (isFinal) this.#met = new Map(this.#met).set(id, null);
      else setTimeout(() => gallery() === this && void this.#meet(id), ASK_AGAIN_MS);
    }
  }
}

/** The gallery as the current user sees it. */
export const gallery = perVisitor(() => new Gallery());
