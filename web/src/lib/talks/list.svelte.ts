// All talks of a person, for two and at tables, the latest first.

import { type List, Refusal } from '../api/client';
import { describeError } from '../api/plain';
import { names } from '../format';
import { me, perVisitor } from '../me.svelte';
import { to } from '../route';
import { closedWorlds } from './closed.svelte';
import { type Member, partnerOf, type Room, rooms } from './rooms';

/** A talk that can be resumed. */
export type ListedTalk = {
  id: string;
  path: string;
  world: string;
  /** It can't go on until its world is open again. */
  isClosed: boolean;
  /** Whom it is with. */
  name: string;
  title: string;
  at: string;
  begunAt: string;
  /** The last line that this person heard. */
  last: Room['last'];
} & ({ kind: 'chat'; character: string; thumbnail: string | null } | { kind: 'room'; others: readonly Member[] });

/** The most pages of the list that a search goes through. */
const PAGES_MAX = 20;

export function listed(room: Room): ListedTalk {
  const { id, world, title, last } = room;
  const common = { id, world, title, last, isClosed: room.world_closed ?? false, at: room.updated_at, begunAt: room.created_at };

  const character = partnerOf(room)?.character_id;
  if (character !== undefined) {
    const name = room.partner_label ?? closedWorlds().nameOf(character) ?? 'Somebody who is gone';
    return { ...common, kind: 'chat', path: to.chatWith(character, id), name, character, thumbnail: room.partner_thumbnail ?? null };
  }

  const others = room.members.filter(({ seat }) => seat !== room.you);
  return { ...common, kind: 'room', path: to.room(id), name: names(others.map(({ name }) => name)), others };
}

/** A page of talks. If a chat is in a closed world, the names there are loaded too. */
async function namedPage(cursor: string | null): Promise<List<ListedTalk>> {
  const { items, nextCursor } = await rooms.page(cursor).catch(emptyIfNoTalks);
  const isUnknown = ({ chat, world, world_closed }: Room) => chat && world_closed && closedWorlds().named(world) === null;
  if (items.some(isUnknown)) await closedWorlds().load();
  return { items: items.map(listed), nextCursor };
}

/** A server may have no routes for talks. */
function emptyIfNoTalks(error: unknown): List<Room> {
  if (error instanceof Refusal && error.code === 'no_talks_here') return { items: [], nextCursor: null };
  throw error;
}

const without = (talks: readonly ListedTalk[], others: readonly ListedTalk[]): ListedTalk[] => talks.filter(({ id }) => !others.some((other) => other.id === id));

class TalkList {
  isLoaded = $state(false);
  error = $state<string | null>(null);
  /** Those that are loaded. */
  all = $state.raw<readonly ListedTalk[]>([]);

  /** The cursor for the next page. */
  #next = $state<string | null>(null);
  /**
   * Counts the talks that were renamed or removed on this page. A list that was requested before
   * such a change is stale.
   */
  #changes = 0;

  get hasOlder(): boolean {
    return this.#next !== null;
  }

  /** Fetches the latest talks, and keeps the older ones that are already loaded. */
  load(): Promise<void> {
    return this.#attempt(async () => {
      const changes = this.#changes;
      const { items, nextCursor } = await namedPage(null);
      if (changes !== this.#changes) return this.load();

      // The older ones are kept only if this page reaches them, so that the list has no gap.
      const last = nextCursor === null ? undefined : items.at(-1);
      const seam = this.all.findIndex(({ id, at }) => id === last?.id && at === last.at);
      const older = seam < 0 ? [] : without(this.all.slice(seam + 1), items);
      this.all = [...items, ...older];
      if (older.length === 0) this.#next = nextCursor;
      this.isLoaded = true;
    });
  }

  loadOlder(): Promise<void> {
    return this.#attempt(async () => {
      const { items, nextCursor } = await namedPage(this.#next);
      this.all = [...this.all, ...without(items, this.all)];
      this.#next = nextCursor;
    });
  }

  async loadAll(): Promise<void> {
    await this.load();
    for (let page = 1; page < PAGES_MAX && this.hasOlder && this.error === null; page += 1) await this.loadOlder();
  }

  retitle(id: string, title: string): void {
    this.#changes += 1;
    this.all = this.all.map((talk) => (talk.id === id ? { ...talk, title } : talk));
  }

  /** Removes a talk that was deleted or left. */
  forget(id: string): void {
    this.#changes += 1;
    this.all = this.all.filter((talk) => talk.id !== id);
  }

  async #attempt(load: () => Promise<void>): Promise<void> {
    try {
      await load();
      this.error = null;
    } catch (error) {
      if (!me.isSignedOutBy(error)) this.error = describeError(error);
    }
  }
}

/** The current user's talks. */
export const talkList = perVisitor(() => new TalkList());
