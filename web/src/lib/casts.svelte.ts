// Each world's public cast, fetched once for all views. Provides faces and links where only names are known.

import { untrack } from 'svelte';
import { ask, type Character, client, isPassing } from './api/client';
import { picturesOf, DRAWN } from './pictures';
import { to } from './route';

interface Cast {
  members: readonly Character[];
  /** Without those that somebody other than an operator has published. */
  featured: readonly Character[];
  slugs: ReadonlyMap<string, string>;
  pictures: ReadonlyMap<string, string>;
  hasBots: boolean;
}

/** The minimum interval between fetches of a cast. */
const ASK_EVERY_MS = 5_000;

class Casts {
  /** Changes when pictures were replaced. It is part of their URLs, by which faces are cached. */
  edition = $state(0);

  #known = $state.raw<ReadonlyMap<string, Cast>>(new Map());
  #askedAt = new Map<string, number>();
  #due = new Set<string>();

  /** A world's cast and what operators have published: undefined until loaded, and empty if the user may not see it. */
  of(world: string): readonly Character[] | undefined {
    return this.#cast(world)?.featured;
  }

  /** The URL of a character's picture: null if there is none, undefined until that is known. */
  picture(world: string, name: string): string | null | undefined {
    const cast = this.#cast(world);
    const picture = cast && (cast.pictures.get(name) ?? (cast.hasBots ? DRAWN : null));
    return picture && this.edition ? `${picture}?edition=${this.edition}` : picture;
  }

  /** The address of somebody's page; the server also finds them by their name. */
  page(world: string, name: string): string {
    return to.character(world, this.#cast(world)?.slugs.get(name) ?? name);
  }

  /** Somebody of this name has appeared: the cast may have grown. */
  meet(world: string, name: string): void {
    if (untrack(() => this.#known).get(world)?.slugs.has(name) === false) this.refresh(world);
  }

  /** Refetches a cast that has been fetched before, because its world may have been edited. */
  renew(world: string): void {
    if (this.#askedAt.has(world)) this.refresh(world);
  }

  /** Refetches as soon as the interval allows. */
  refresh(world: string): void {
    if (this.#due.has(world)) return;
    this.#due.add(world);
    const wait = (this.#askedAt.get(world) ?? -ASK_EVERY_MS) + ASK_EVERY_MS - performance.now();
    if (wait <= 0) void this.#load(world);
    else setTimeout(() => void this.#load(world), wait);
  }

  /** The user has changed, or has edited their characters, so different characters may be visible now. */
  forget(): void {
    this.#askedAt.clear();
    this.#known = new Map();
  }

  #cast(world: string): Cast | undefined {
    const cast = this.#known.get(world);
    if (!this.#askedAt.has(world)) void this.#load(world);
    return cast;
  }

  async #load(world: string): Promise<void> {
    const askedAt = performance.now();
    this.#askedAt.set(world, askedAt);
    this.#due.delete(world);
    let members: readonly Character[] = [];
    try {
      members = (await ask(client.GET('/api/worlds/{world}/characters', { params: { path: { world }, query: { brief: true } } }))).items;
    } catch (error) {
      if (isPassing(error)) return this.refresh(world);
    }
    if (this.#askedAt.get(world) !== askedAt) return;
    // Stages follow their cast, so it is replaced only if it differs.
    if (JSON.stringify(members) === JSON.stringify(this.#known.get(world)?.members)) return;
    const slugs = new Map(members.map(({ name, slug }) => [name, slug]));
    // Only a world of bots can be without a cast, before they come or after they have left.
    const hasBots = members.length === 0 || members.some(({ origin }) => origin === 'registered');
    this.#known = new Map(this.#known).set(world, { members, featured: members.filter((one) => one.featured), slugs, hasBots, pictures: picturesOf(world, members) });
  }
}

export const casts = new Casts();
