// Public posts of a world as they are on the page: everybody's, somebody's, or what somebody reads. New ones
// go on top by themselves, and wait while the reader is busy with those that are there.

import { announcer } from '../announce.svelte';
import type { List } from '../api/client';
import { plainly } from '../api/plain';
import { questions, type Post, type Profile, type Trend } from '../api/questions';
import { plural } from '../format';
import { events } from '../live/events.svelte';
import type { Happening } from '../live/happening';

/** Which posts: of anybody, on somebody's feed, or on their timeline. */
export type Which = { what: 'all' } | { what: 'feed' | 'time' | 'interest'; name: string };

/** What a reply is about. */
export type Quote = Pick<Post, 'author' | 'text'>;

/** Posts of a part of the list. */
export const PAGE = 40;
/** Posts on the page: who wants to read on beyond them goes to somebody's feed. */
const POSTS_MAX = 400;
const TRENDS = 12;
/** How soon after a post the page looks for it; several at once are looked for together. */
const SOON_MS = 1_000;
/** How often likes and trends are looked at when nothing is posted. */
const EVERY_MS = 10_000;

export class FeedPosts {
  posts = $state.raw<readonly Post[] | null>(null);
  /** How many came since, and wait. */
  fresh = $state(0);
  /** What the replies on the page are about, by its id. */
  quotes = $state.raw<ReadonlyMap<string, Quote>>(new Map());
  trends = $state.raw<readonly Trend[] | null>(null);
  profile = $state.raw<Profile | null>(null);
  next = $state<string | null>(null);
  error = $state<string | null>(null);

  #latest: List<Post> = { items: [], nextCursor: null };
  #held = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #soon = false;
  #gone = false;
  #stop: () => void;

  constructor(
    readonly world: string,
    readonly which: Which,
  ) {
    this.#stop = events.listen((happenings) => this.#hear(happenings));
    events.follow(world);
    void this.look();
  }

  leave(): void {
    this.#gone = true;
    this.#stop();
    clearTimeout(this.#timer);
  }

  /** While the reader is busy with what is there, nothing is put above it. */
  hold(held: boolean): void {
    this.#held = held;
    if (!held && this.fresh > 0) this.show();
  }

  /** Shows the latest. */
  show(): void {
    this.posts = this.#latest.items;
    this.next = this.#latest.nextCursor;
    this.fresh = 0;
  }

  /** Older posts, below the others. */
  async more(): Promise<void> {
    if (this.next === null) return;
    try {
      const list = await this.#ask(this.next);
      await this.#quote(list.items);
      const before = this.posts ?? [];
      const known = new Set(before.map(({ id }) => id));
      this.posts = [...before, ...list.items.filter(({ id }) => !known.has(id))];
      this.next = this.posts.length < POSTS_MAX ? list.nextCursor : null;
    } catch (error) {
      this.error = plainly(error);
    }
  }

  /** Looks for what is new; then again and again until {@link leave}. */
  async look(): Promise<void> {
    clearTimeout(this.#timer);
    this.#soon = false;
    if (!document.hidden) {
      try {
        await this.#round();
        this.error = null;
      } catch (error) {
        this.error = plainly(error);
      }
    }
    if (this.#gone || this.#soon) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.look(), EVERY_MS);
  }

  #hear(happenings: readonly Happening[]): void {
    const posted = happenings.some((it) => it.what === 'message' && it.message.conversationKind === 'feed');
    if (!posted || this.#soon) return;
    this.#soon = true;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.look(), SOON_MS);
  }

  async #round(): Promise<void> {
    const { world, which } = this;
    const [list, trends, profile] = await Promise.all([
      this.#ask(''),
      questions.trends({ world, limit: TRENDS }),
      which.what === 'all' ? null : questions.profile(which.name, world),
    ]);
    await this.#quote(list.items);
    if (this.#gone) return;
    this.trends = trends.items;
    this.profile = profile;
    this.#take(list);
  }

  /** New posts go on top or wait; those on the page get their new figures. */
  #take(latest: List<Post>): void {
    this.#latest = latest;
    if (this.posts === null) {
      this.show();
      return;
    }
    const now = new Map(latest.items.map((post) => [post.id, post]));
    this.posts = this.posts.map((post) => now.get(post.id) ?? post);
    for (const { id } of this.posts) now.delete(id);
    if (now.size > this.fresh) announcer.say(`${plural(now.size, 'new post')}.`);
    this.fresh = now.size;
    if (this.fresh > 0 && !this.#held) this.show();
  }

  /** Looks up what these reply to, before they are shown: nothing moves on the page afterwards. */
  async #quote(posts: readonly Post[]): Promise<void> {
    const here = new Map([...(this.posts ?? []), ...posts].map((post) => [post.id, post]));
    const quotes = new Map<string, Quote>(this.quotes);
    const asked: Promise<void>[] = [];
    for (const { kind, about } of posts) {
      if (kind !== 'reply' || about === null || quotes.has(about)) continue;
      const original = here.get(about);
      if (original) quotes.set(about, original);
      else asked.push(questions.inspect(about).then(({ message }) => void quotes.set(about, { author: message.from, text: message.text })));
    }
    // A reply can be read without what it is about.
    await Promise.allSettled(asked);
    if (quotes.size > this.quotes.size) this.quotes = new Map([...quotes].slice(-POSTS_MAX));
  }

  #ask(cursor: string): Promise<List<Post>> {
    const { world, which } = this;
    const wish = { world, cursor, limit: PAGE };
    if (which.what === 'all') return questions.posts(wish);
    if (which.what === 'feed') return questions.feed(which.name, wish);
    return questions.timeline(which.name, { ...wish, by: which.what });
  }
}
