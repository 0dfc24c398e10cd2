// The bots in a world, polled while the page is visible. Only one page of a large directory is fetched, so a
// hundred thousand bots cost no more than fifty.

import type { Conversation } from '../api/client';
import { describeError } from '../api/plain';
import { questions, type Stats } from '../api/questions';
import { meet, type Guest } from './crowd';

const EVERY_MS = 2_000;
/** Rows of a page. */
export const PAGE = 50;
/** Conversations listed beside the rows. */
const CONVERSATIONS_SHOWN = 12;
/** How many conversations are fetched. Some of them are feeds, in which nobody talks to anybody. */
const CONVERSATIONS_FETCHED = 50;
/** How many samples of the bot count are kept: five minutes' worth. */
const HISTORY = 150;

export class Directory {
  guests = $state.raw<readonly Guest[] | null>(null);
  conversations = $state.raw<readonly Conversation[] | null>(null);
  stats = $state.raw<Stats | null>(null);
  /** How many bots there are in all. */
  count = $state<number | null>(null);
  /** The last name of this page, if there are more. */
  next = $state<string | null>(null);
  population = $state.raw<readonly number[]>([]);
  error = $state<string | null>(null);

  #timer: ReturnType<typeof setTimeout> | undefined;
  #name = '';
  #after = '';
  #latestRequest = 0;

  constructor(readonly world: string) {}

  /** Shows those whose names begin with `name`, after `after`; keeps polling until {@link leave}. */
  look(name: string, after: string): void {
    if (name !== this.#name || after !== this.#after) this.guests = null;
    this.#name = name;
    this.#after = after;
    void this.#round();
  }

  leave(): void {
    this.#latestRequest += 1;
    clearTimeout(this.#timer);
  }

  async #round(): Promise<void> {
    clearTimeout(this.#timer);
    this.#latestRequest += 1;
    const request = this.#latestRequest;
    if (!document.hidden) {
      const { world } = this;
      const query = { world, name: this.#name, cursor: this.#after, limit: PAGE };
      try {
        const [bots, conversations, stats] = await Promise.all([
          questions.directory(query),
          questions.conversations({ world, status: 'ACTIVE', limit: CONVERSATIONS_FETCHED }),
          questions.stats(world),
        ]);
        if (request !== this.#latestRequest) return;
        this.guests = meet(this.guests ?? [], bots.items, bots.nextCursor !== null, Date.now());
        this.next = bots.nextCursor;
        this.count = bots.count;
        this.population = [...this.population, bots.count].slice(-HISTORY);
        this.conversations = conversations.items.filter(({ kind }) => kind !== 'feed').slice(0, CONVERSATIONS_SHOWN);
        this.stats = stats;
        this.error = null;
      } catch (error) {
        if (request !== this.#latestRequest) return;
        this.error = describeError(error);
      }
    }
    this.#timer = setTimeout(() => void this.#round(), EVERY_MS);
  }
}
