// A search among everybody whom one can talk with. The server runs it, because there may be thousands.

import { untrack } from 'svelte';
import { Answer } from '../api/answer.svelte';
import { ask, client } from '../api/client';
import { describeError } from '../api/plain';
import type { components, operations } from '../api/schema';
import { noteAlike } from '../companions/marks.svelte';
import { me } from '../me.svelte';
import { gallery } from '../talks/gallery.svelte';
import { worlds } from '../worlds.svelte';

/** `companion` is set for a person's own creature, which the search doesn't find. */
export type CharacterSummary = components['schemas']['CharacterSummary'] & { companion?: string };
type Found = components['schemas']['FoundCharacters'];
type Query = NonNullable<operations['search_characters']['parameters']['query']>;

const fetchPage = (query: Query): Promise<Found> => ask(client.GET('/api/characters/search', { params: { query: { ...query, everybody: true } } }));

/** The person's creatures in a world of companions, who sit at tables in place of its cast. */
export async function fetchCreatures(world: string): Promise<CharacterSummary[]> {
  const { companions } = await ask(client.GET('/api/chatroom/moods', { params: { query: { world } } }));
  noteAlike(companions);
  const plain = { world, about: '', creator: '', tags: [], visibility: 'private' as const, own: false, thumbnail: null };
  return companions.map(({ creatureId, character, name }) => ({ ...plain, id: creatureId, companion: creatureId, slug: character, name, label: name }));
}

export class CharacterSearch {
  readonly #first: Answer<Found>;
  #query: Query | null = null;
  /** All pages. They are replaced together, so that a character who moves between them is never missing. */
  #loaded = $state.raw<readonly Found[]>([]);
  #laterFailure = $state<string | null>(null);
  #isFetchingMore = false;
  /** The positions that characters had before the list was fetched again. They keep them, although an edit would move them. */
  #positions = new Map<string, number>();
  /** The latest request for a first page. The next one waits for it, and is dropped if the user has typed on meanwhile. */
  #running: Promise<unknown> = Promise.resolve();

  /** Searches again whenever the state that `question` reads changes. */
  constructor(question: () => Query | null) {
    this.#first = new Answer(
      () => {
        void [gallery().edition, worlds.running, me.visitor];
        const query = question();
        return query && untrack(() => this.#begin(query));
      },
      { keeps: true },
    );
  }

  /** Null until the first answer has arrived. */
  get found(): Pick<Found, 'total' | 'tags'> | null {
    return this.#first.value;
  }

  get items(): CharacterSummary[] {
    // Pages overlap if a character was added between them.
    const all = this.#pages.flatMap(({ items }) => items);
    const unique = [...new Map(all.map((one) => [one.id, one])).values()];
    const known = unique.filter(({ id }) => this.#positions.has(id)).sort((a, b) => (this.#positions.get(a.id) ?? 0) - (this.#positions.get(b.id) ?? 0));
    return unique.map((one) => (this.#positions.has(one.id) ? (known.shift() ?? one) : one));
  }

  get hasMore(): boolean {
    return Boolean(this.#pages.at(-1)?.nextCursor);
  }

  get failure(): string | null {
    return this.#first.failure ?? this.#laterFailure;
  }

  get #pages(): readonly Found[] {
    return this.#first.value ? this.#loaded : [];
  }

  again = (): void => this.#first.again();

  more = async (): Promise<void> => {
    const query = this.#query;
    const last = this.#pages.at(-1);
    if (this.#isFetchingMore || !last?.nextCursor) return;

    this.#isFetchingMore = true;
    try {
      const page = await fetchPage({ ...query, cursor: last.nextCursor });
      if (last === this.#pages.at(-1)) this.#loaded = [...this.#loaded, page];
      this.#laterFailure = null;
    } catch (error) {
      this.#laterFailure = describeError(error);
    }
    this.#isFetchingMore = false;
  };

  #begin(query: Query): Promise<Found> {
    // After an edit the list keeps its length, so that the user keeps their place in it.
    const isSame = JSON.stringify(query) === JSON.stringify(this.#query);
    const laterCount = isSame ? this.#loaded.length - 1 : 0;
    this.#positions = new Map(isSame && query.order === 'recent' ? this.items.map(({ id }, position) => [id, position]) : []);
    this.#query = query;

    const answer = this.#running.then(async () => {
      if (query !== this.#query) throw new Error('A newer search has replaced this one.');
      const first = await fetchPage(query);
      const later: Found[] = [];
      for (let last = first; later.length < laterCount && last.nextCursor !== null; later.push(last)) {
        last = await fetchPage({ ...query, cursor: last.nextCursor });
      }
      this.#loaded = [first, ...later];
      this.#laterFailure = null;
      return first;
    });
    this.#running = answer.catch(() => undefined);
    return answer;
  }
}
