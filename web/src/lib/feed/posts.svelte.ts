// A world's public posts as shown on the page: everyone's, one author's, or one reader's timeline. New posts
// appear on top automatically, but are held back while the user is reading.

import { announcer } from '../announce.svelte';
import type { List } from '../api/client';
import { describeError } from '../api/plain';
import { questions, type Post, type Profile, type Trend } from '../api/questions';
import { plural } from '../format';
import { events } from '../live/events.svelte';
import type { Happening } from '../live/happening';

/** Which posts: of anybody, on somebody's feed, or on their timeline. */
export type Which = { what: 'all' } | { what: 'feed' | 'time' | 'interest'; name: string };

/** The post that a reply answers. */
export type Quote = Pick<Post, 'author' | 'text'>;

/** Posts per page of the list. */
export const PAGE = 40;
/** The most posts shown. To read further, the user opens an author's feed. */
const POSTS_MAX = 400;
const TRENDS = 12;
/** The delay between a new post and fetching it, so that a burst needs only one request. */
const SOON_MS = 1_000;
/** How often likes and trends are refreshed when nothing is posted. */
const EVERY_MS = 10_000;

export class FeedPosts {
  posts = $state.raw<readonly Post[] | null>(null);
  /** How many new posts are held back. */
  fresh = $state(0);
  /** The posts that the visible replies answer, by id. */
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

  /** While the user is reading, nothing is inserted above. */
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

  /** Loads older posts and appends them. */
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
      this.error = describeError(error);
    }
  }

  /** Fetches new posts, and keeps polling until {@link leave}. */
  async look(): Promise<void> {
    clearTimeout(this.#timer);
    this.#soon = false;
    if (!document.hidden) {
      try {
        await this.#round();
        this.error = null;
      } catch (error) {
        this.error = describeError(error);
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

  /** New posts go on top or are held back; visible posts get updated counts. */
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

  /** Fetches the posts that these reply to before showing them, so that the layout doesn't shift later. */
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
    // A reply is still readable without the post it answers.
    await Promise.allSettled(asked);
    if (quotes.size > this.quotes.size) this.quotes = new Map([...quotes].slice(-POSTS_MAX));
  }

  #ask(cursor: string): Promise<List<Post>> {
    const { world, which } = this;
    const query = { world, cursor, limit: PAGE };
    if (which.what === 'all') return questions.posts(query);
    if (which.what === 'feed') return questions.feed(which.name, query);
    return questions.timeline(which.name, { ...query, by: which.what });
  }
}
