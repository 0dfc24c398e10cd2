// The figures on the operations page, polled while it is visible.

import { describe, Refusal, type World } from '../api/client';
import { questions, type Inbox, type RoleProcess, type Stats } from '../api/questions';
import { mayEnter } from '../front';
import { worlds } from '../worlds.svelte';

const EVERY_MS = 2_000;
/** Points in a chart: five minutes' worth. */
const HISTORY = 150;
/** How many inboxes are fetched; the others can be found by name. */
const INBOXES_MAX = 200;

interface Errors {
  inboxes: string | null;
  roles: string | null;
}

/** An inbox's recent history, oldest first. */
export interface Course {
  /** Messages that were waiting or being processed. */
  depth: readonly number[];
  published: readonly number[];
  delivered: readonly number[];
}

export const STILL: Course = { depth: [], published: [], delivered: [] };

export class OperationsState {
  inboxes = $state.raw<readonly Inbox[] | null>(null);
  /** There are more inboxes than these. */
  more = $state(false);
  roles = $state.raw<readonly RoleProcess[] | null>(null);
  stats = $state.raw<Stats | null>(null);
  history = $state.raw<ReadonlyMap<string, Course>>(new Map());
  errors = $state.raw<Errors>({ inboxes: null, roles: null });
  lost = $state<string | null>(null);
  at = $state<number | null>(null);
  readonly everySeconds = EVERY_MS / 1_000;

  #timer: ReturnType<typeof setTimeout> | undefined;
  #open = false;
  #filter = { world: '', name: '' };

  get worlds(): readonly World[] {
    return worlds.all?.filter(mayEnter) ?? [];
  }

  open(): void {
    this.#open = true;
    void this.#round();
  }

  close(): void {
    this.#open = false;
    clearTimeout(this.#timer);
  }

  /** Shows only this world's inboxes whose names contain `name`. An empty string means no filter. */
  narrow(world: string, name: string): void {
    if (world === this.#filter.world && name === this.#filter.name) return;
    this.#filter = { world, name };
    void this.#fetchInboxes();
  }

  async setRole(id: string, action: 'stop' | 'start'): Promise<void> {
    await questions.setRole(id, action);
    await this.#fetchRoles();
  }

  async #round(): Promise<void> {
    clearTimeout(this.#timer);
    if (!document.hidden) {
      if (worlds.all === null) void worlds.load();
      await Promise.all([this.#fetchInboxes(), this.#fetchRoles(), this.#fetchStats()]);
      this.at = Date.now();
    }
    if (this.#open) this.#timer = setTimeout(() => void this.#round(), EVERY_MS);
  }

  async #fetchInboxes(): Promise<void> {
    const filter = this.#filter;
    try {
      const { items, nextCursor } = await questions.inboxes({ ...filter, limit: INBOXES_MAX });
      if (filter !== this.#filter) return;
      this.inboxes = items;
      this.more = nextCursor !== null;
      this.#remember(items);
      this.errors = { ...this.errors, inboxes: null };
      this.lost = null;
    } catch (error) {
      if (filter === this.#filter) this.#failed('inboxes', error);
    }
  }

  async #fetchRoles(): Promise<void> {
    try {
      this.roles = (await questions.roles()).items;
      this.errors = { ...this.errors, roles: null };
    } catch (error) {
      this.#failed('roles', error);
    }
  }

  async #fetchStats(): Promise<void> {
    this.stats = await questions.stats().catch(() => this.stats);
  }

  #failed(what: keyof Errors, error: unknown): void {
    const text = describe(error);
    this.errors = { ...this.errors, [what]: text };
    if (error instanceof Refusal && error.code === 'offline') this.lost = text;
  }

  #remember(inboxes: readonly Inbox[]): void {
    const history = new Map<string, Course>();
    const add = (before: readonly number[], value: number): readonly number[] => [...before, value].slice(-HISTORY);
    for (const inbox of inboxes) {
      const { depth, published, delivered } = this.history.get(inbox.name) ?? STILL;
      history.set(inbox.name, {
        depth: add(depth, inbox.ready + inbox.unacked),
        published: add(published, inbox.publishedPerSecond),
        delivered: add(delivered, inbox.deliveredPerSecond),
      });
    }
    this.history = history;
  }
}
