// What a signed-in person finds at the table for two: the characters, and the talks of before.

import { ask, client, describe, Refusal } from '../api/client';
import type { components } from '../api/schema';
import { me } from '../me.svelte';
import { type ChatLine, changesOf } from './frames';

type Session = components['schemas']['SessionShape'];

/** Somebody to talk with. */
export type Companion = components['schemas']['GalleryCharacter'];

/** Who a character is to be. */
export interface Wish {
  name: string;
  system_prompt: string;
  greeting: string;
  likes: string[];
  visibility: string;
  /** What else their card says. */
  card: Record<string, unknown>;
}

/** A talk that can be taken up again. */
export interface PastTalk {
  id: string;
  /** Id of the character. */
  character: string;
  name: string;
  title: string;
  at: string;
}

const PAGE = 50;
const COMPANIONS_PAGE = 200;
/** Characters that are on the page. */
const COMPANIONS_MAX = 1_000;
const PAINT_ATTEMPTS_MAX = 20;
const PAINT_AGAIN_MS = 250;
const LINES_PAGE = 200;
/** Lines of one talk that are on the page: the latest ones. */
const LINES_MAX = 2_000;

const talkOf = (session: Session): PastTalk => ({
  id: session.id,
  character: session.character_id,
  name: session.character ?? 'Somebody who is gone',
  title: session.title ?? '',
  at: session.updated_at,
});

/** What one person finds; whoever signs in after them has a house of their own. */
export class ChatHouse {
  companions = $state.raw<readonly Companion[]>([]);
  /** Characters that are in no list, by whose address somebody came. */
  met = $state.raw<readonly Companion[]>([]);
  talks = $state.raw<readonly PastTalk[]>([]);
  ready = $state(false);
  error = $state<string | null>(null);
  /** Where the list of talks goes on. */
  #next = $state<string | null>(null);

  constructor(readonly account: string | null) {}

  /** There are older talks. */
  get more(): boolean {
    return this.#next !== null;
  }

  find(character: string | null): Companion | null {
    return [...this.companions, ...this.met].find(({ id }) => id === character) ?? null;
  }

  async load(): Promise<void> {
    try {
      const [companions] = await Promise.all([askCompanions(), this.#latest()]);
      this.companions = companions;
      this.error = null;
      this.ready = true;
    } catch (error) {
      this.#failed(error);
    }
  }

  /** Asks for a character that is in no list. */
  async meet(character: string): Promise<void> {
    try {
      const found = await ask(client.GET('/api/characters/id/{id}', { params: { path: { id: character } } }));
      this.met = [...this.met, found];
    } catch (error) {
      // The talk itself says that nobody is there.
      this.#signedOut(error);
    }
  }

  /** Only the talks: something was said. */
  async refresh(): Promise<void> {
    try {
      await this.#latest();
    } catch (error) {
      this.#signedOut(error);
    }
  }

  async older(): Promise<void> {
    try {
      const { talks, next } = await askTalks(this.#next);
      const known = new Set(this.talks.map(({ id }) => id));
      this.talks = [...this.talks, ...talks.filter(({ id }) => !known.has(id))];
      this.#next = next;
    } catch (error) {
      this.#failed(error);
    }
  }

  /** Asks for the first part of the list, and keeps what came after it. */
  async #latest(): Promise<void> {
    const { talks, next } = await askTalks(null);
    const latest = new Set(talks.map(({ id }) => id));
    const older = next === null ? [] : this.talks.filter(({ id }) => !latest.has(id));
    this.talks = [...talks, ...older];
    if (older.length === 0) this.#next = next;
  }

  async drop(talk: PastTalk): Promise<void> {
    await ask(client.DELETE('/me/sessions/{id}', { params: { path: { id: talk.id } } }));
    this.talks = this.talks.filter(({ id }) => id !== talk.id);
  }

  /** Gives a talk another title. */
  async rename(talk: PastTalk, title: string): Promise<void> {
    const params = { path: { id: talk.id } };
    const renamed = talkOf(await ask(client.PATCH('/me/sessions/{id}', { params, body: { title } })));
    this.talks = this.talks.map((other) => (other.id === talk.id ? renamed : other));
  }

  /** Makes a character of one's own; the cast knows of them within a second or two. */
  async make(wish: Wish): Promise<Companion> {
    const made = await ask(client.POST('/api/characters', { body: { ...wish, world: null } }));
    this.#known(made);
    return made;
  }

  /** Gives a character of one's own a picture. As soon as they are made not every server knows them. */
  async paint(companion: Companion, picture: Blob): Promise<void> {
    const params = { path: { id: companion.id } };
    const put = (): Promise<Companion> =>
      ask(
        client.PUT('/api/characters/id/{id}/picture', {
          params,
          // The description can't say what a file is in a browser.
          body: picture as unknown as string,
          bodySerializer: (file: unknown) => file as Blob,
          headers: { 'content-type': 'application/octet-stream' },
        }),
      );
    for (let attempt = 1; ; attempt += 1) {
      try {
        this.#known(await put());
        return;
      } catch (error) {
        if (!(error instanceof Refusal) || error.status !== 404 || attempt === PAINT_ATTEMPTS_MAX) throw error;
      }
      await new Promise((done) => setTimeout(done, PAINT_AGAIN_MS));
    }
  }

  #known(companion: Companion): void {
    this.companions = [...this.companions.filter(({ id }) => id !== companion.id), companion];
  }

  async retire(companion: Companion): Promise<void> {
    await ask(client.DELETE('/api/characters/id/{id}', { params: { path: { id: companion.id } } }));
    this.companions = this.companions.filter(({ id }) => id !== companion.id);
  }

  #failed(error: unknown): void {
    if (!this.#signedOut(error)) this.error = describe(error);
  }

  /** True where the server no longer knows this person; somebody else may be signed in by now. */
  #signedOut(error: unknown): boolean {
    const isOut = error instanceof Refusal && error.status === 401;
    if (isOut && me.account?.id === this.account) me.forget();
    return isOut;
  }
}

/** A part of the talks, the latest first. One in which nobody has said anything yet is nothing to come back to. */
async function askTalks(cursor: string | null): Promise<{ talks: PastTalk[]; next: string | null }> {
  let next = cursor;
  for (;;) {
    const query = { limit: PAGE, ...(next === null ? {} : { cursor: next }) };
    const page: { items: Session[]; nextCursor: string | null } = await ask(client.GET('/me/sessions', { params: { query } }));
    const talks = page.items.filter(({ lines }) => lines > 0).map(talkOf);
    next = page.nextCursor;
    if (talks.length > 0 || next === null) return { talks, next };
  }
}

export async function askCompanions(): Promise<Companion[]> {
  let companions: Companion[] = [];
  let cursor: string | null = null;
  do {
    const query: { limit: number; cursor?: string } = { limit: COMPANIONS_PAGE, ...(cursor === null ? {} : { cursor }) };
    const page: { items: Companion[]; nextCursor: string | null } = await ask(client.GET('/api/characters', { params: { query } }));
    companions = [...companions, ...page.items];
    cursor = page.nextCursor;
  } while (cursor !== null && companions.length < COMPANIONS_MAX);
  return companions;
}

/** The lines of a talk, oldest first. */
export async function askLines(session: string): Promise<ChatLine[]> {
  let lines: ChatLine[] = [];
  let after: number | null = null;
  do {
    const query: { limit: number; after?: number } = { limit: LINES_PAGE, ...(after === null ? {} : { after }) };
    const part: { items: components['schemas']['LineShape'][]; nextAfter: number | null } = await ask(
      client.GET('/me/sessions/{id}/messages', { params: { path: { id: session }, query } }),
    );
    const read = part.items.map(({ id, role, content, timestamp, fallback, help, ...changes }) => ({
      id,
      role: role === 'ai' ? ('ai' as const) : ('user' as const),
      text: content,
      at: timestamp,
      fallback,
      ...(help ? { help } : {}),
      ...changesOf(changes),
    }));
    lines = [...lines, ...read].slice(-LINES_MAX);
    after = part.nextAfter;
  } while (after !== null);
  return lines;
}

/** Puts other words in place of a line's. The talk's connection tells of it. */
export async function editLine(session: string, line: string, content: string): Promise<void> {
  await ask(client.PATCH('/me/sessions/{id}/messages/{line}', { params: { path: { id: session, line } }, body: { content } }));
}
