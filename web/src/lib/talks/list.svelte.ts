// All talks of a person, for two and at tables, the latest first.

import { Refusal } from '../api/client';
import { describeError } from '../api/plain';
import { names } from '../format';
import { me, perVisitor } from '../me.svelte';
import { to } from '../route';
import { closedWorlds } from './closed.svelte';
import { type Member, type Room, rooms } from './rooms';
import { type Session, sessions } from './sessions';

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
  last: Session['last'];
} & ({ kind: 'chat'; character: string; thumbnail: string | null } | { kind: 'room'; others: readonly Member[] });

/** The most pages of the list that a search goes through. */
const PAGES_MAX = 20;

export const listedSession = (session: Session): ListedTalk => ({
  kind: 'chat',
  id: session.id,
  path: to.chatWith(session.character_id, session.id),
  world: session.world,
  isClosed: session.world_closed ?? false,
  character: session.character_id,
  thumbnail: session.thumbnail ?? null,
  name: session.character_label ?? session.character ?? closedWorlds().nameOf(session.character_id) ?? 'Somebody who is gone',
  title: session.title ?? '',
  at: session.updated_at,
  begunAt: session.created_at,
  last: session.last,
});

export function listedRoom(room: Room): ListedTalk {
  const others = room.members.filter(({ seat }) => seat !== room.you);
  const name = names(others.map((member) => member.name));
  const { id, world, title, last } = room;
  return { kind: 'room', id, path: to.room(id), world, isClosed: room.world_closed ?? false, others, name, title, at: room.updated_at, begunAt: room.created_at, last };
}

/** A page of chats. If one is in a closed world, the names there are loaded too. */
async function namedPage(cursor: string | null): ReturnType<typeof sessions.page> {
  const page = await sessions.page(cursor);
  const isUnknown = ({ world, world_closed }: Session): boolean => world_closed === true && closedWorlds().named(world) === null;
  if (page.items.some(isUnknown)) await closedWorlds().load();
  return page;
}

/** A server may have no routes for talks. */
function unlessNoTalks<T>(request: Promise<T>, none: T): Promise<T> {
  return request.catch((error: unknown) => (error instanceof Refusal && error.code === 'no_talks_here' ? none : Promise.reject(error)));
}

class TalkList {
  isLoaded = $state(false);
  error = $state<string | null>(null);

  #chats = $state.raw<readonly ListedTalk[]>([]);
  #rooms = $state.raw<readonly ListedTalk[]>([]);
  /** The cursor for the next page of sessions. */
  #next = $state<string | null>(null);
  /**
   * Counts the talks that were renamed or removed on this page. A list that was requested before
   * such a change is stale.
   */
  #changes = 0;

  all = $derived([...this.#chats, ...this.#rooms].sort((a, b) => Date.parse(b.at) - Date.parse(a.at)));

  get hasOlder(): boolean {
    return this.#next !== null;
  }

  /** The latest talk for two with the character of this id, among those that are loaded. */
  latestWith(character: string): ListedTalk | undefined {
    return this.all.find((talk) => talk.kind === 'chat' && talk.character === character);
  }

  /** Fetches the latest talks, and keeps the older ones that are already loaded. */
  load(): Promise<void> {
    return this.#attempt(async () => {
      const changes = this.#changes;
      const [chats, tables] = await Promise.all([unlessNoTalks(namedPage(null), { items: [], next: null }), unlessNoTalks(rooms.list(), [])]);
      if (changes !== this.#changes) return this.load();
      const latest = new Set(chats.items.map(({ id }) => id));
      const older = chats.next === null ? [] : this.#chats.filter(({ id }) => !latest.has(id) && !tables.some((room) => room.id === id));
      this.#chats = [...chats.items.map(listedSession), ...older];
      if (older.length === 0) this.#next = chats.next;
      this.#rooms = tables.map(listedRoom);
      this.isLoaded = true;
    });
  }

  loadOlder(): Promise<void> {
    return this.#attempt(async () => {
      const { items, next } = await namedPage(this.#next);
      const known = new Set(this.#chats.map(({ id }) => id));
      this.#chats = [...this.#chats, ...items.filter(({ id }) => !known.has(id)).map(listedSession)];
      this.#next = next;
    });
  }

  async loadAll(): Promise<void> {
    await this.load();
    for (let page = 1; page < PAGES_MAX && this.hasOlder && this.error === null; page += 1) await this.loadOlder();
  }

  retitle(id: string, title: string): void {
    this.#changes += 1;
    const retitled = (talk: ListedTalk): ListedTalk => (talk.id === id ? { ...talk, title } : talk);
    this.#chats = this.#chats.map(retitled);
    this.#rooms = this.#rooms.map(retitled);
  }

  /** Removes a talk that was deleted or left. */
  forget(id: string): void {
    this.#changes += 1;
    this.#chats = this.#chats.filter((talk) => talk.id !== id);
    this.#rooms = this.#rooms.filter((talk) => talk.id !== id);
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
