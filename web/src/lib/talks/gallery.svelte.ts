// The characters that are available for a talk for two, including the user's own.

import { ask, client, Refusal } from '../api/client';
import { describeError } from '../api/plain';
import type { components } from '../api/schema';
import { fileBody } from '../api/upload';
import { casts } from '../casts.svelte';
import { me, perVisitor } from '../me.svelte';

export type GalleryCharacter = components['schemas']['GalleryCharacter'];

/** The description of a character. In a change, omitted fields keep their values. */
export type CharacterDraft = Partial<components['schemas']['Wanted']>;

const PAGE = 200;
/** The most characters that are loaded. */
const CHARACTERS_MAX = 1_000;
const PAINT_ATTEMPTS_MAX = 20;
const PAINT_AGAIN_MS = 250;
const ASK_AGAIN_MS = 3_000;

const withId = (id: string) => ({ params: { path: { id } } });

class Gallery {
  /** Null until loaded. */
  all = $state.raw<readonly GalleryCharacter[] | null>(null);
  error = $state<string | null>(null);

  /** Characters fetched by id; null if this person has access to no such character. */
  #met = $state.raw<ReadonlyMap<string, GalleryCharacter | null>>(new Map());
  #asked = new Set<string>();

  /** Undefined until known. A character that is in no list is fetched. */
  find(id: string): GalleryCharacter | null | undefined {
    const found = this.all?.find((one) => one.id === id) ?? this.#met.get(id);
    if (found === undefined && !this.#asked.has(id)) void this.#meet(id);
    return found;
  }

  async load(): Promise<void> {
    try {
      this.all = await fetchGallery();
      this.error = null;
    } catch (error) {
      if (!me.isSignedOutBy(error)) this.error = describeError(error);
    }
  }

  /** Creates a character for this person. It appears in the cast within a second or two. */
  async make(draft: CharacterDraft): Promise<GalleryCharacter> {
    return this.#keep(await ask(client.POST('/api/characters', { body: { ...draft, world: null } })));
  }

  /** One of this person's characters, with all its fields. */
  read({ id }: GalleryCharacter): Promise<GalleryCharacter> {
    return ask(client.GET('/api/characters/id/{id}', withId(id)));
  }

  async change({ id }: GalleryCharacter, draft: CharacterDraft): Promise<GalleryCharacter> {
    return this.#keep(await ask(client.PATCH('/api/characters/id/{id}', { ...withId(id), body: draft })));
  }

  /** Sets the picture of one of this person's characters. Right after creation, some servers may not know it yet. */
  async paint({ id }: GalleryCharacter, picture: Blob): Promise<void> {
    const put = (): Promise<GalleryCharacter> => ask(client.PUT('/api/characters/id/{id}/picture', { ...withId(id), ...fileBody(picture) }));
    for (let attempt = 1; ; attempt += 1) {
      try {
        // Faces are cached by URL, and the new picture has the same URL.
        this.#keep({ ...(await put()), picture: URL.createObjectURL(picture) });
        return;
      } catch (error) {
        if (!(error instanceof Refusal) || error.status !== 404 || attempt === PAINT_ATTEMPTS_MAX) throw error;
      }
      await new Promise((done) => setTimeout(done, PAINT_AGAIN_MS));
    }
  }

  async delete({ id }: GalleryCharacter): Promise<void> {
    await ask(client.DELETE('/api/characters/id/{id}', withId(id)));
    this.all = this.all?.filter((one) => one.id !== id) ?? null;
    this.#met = new Map(this.#met).set(id, null);
  }

  #keep(character: GalleryCharacter): GalleryCharacter {
    const all = this.all ?? [];
    casts.refresh(character.world);
    this.all = all.some(({ id }) => id === character.id) ? all.map((one) => (one.id === character.id ? character : one)) : [...all, character];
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

export async function fetchGallery(): Promise<GalleryCharacter[]> {
  let all: GalleryCharacter[] = [];
  let cursor: string | null = null;
  do {
    const query: { limit: number; cursor?: string } = { limit: PAGE, ...(cursor === null ? {} : { cursor }) };
    const page: { items: GalleryCharacter[]; nextCursor: string | null } = await ask(client.GET('/api/characters', { params: { query } }));
    all = [...all, ...page.items];
    cursor = page.nextCursor;
  } while (cursor !== null && all.length < CHARACTERS_MAX);
  return all;
}
