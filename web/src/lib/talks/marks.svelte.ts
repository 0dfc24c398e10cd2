// Keeps the marks of a talk's lines up to date. A mark is what the server's lists say about a line, but its frames
// don't: why the line is withheld, and under which name it is shown. To keep long talks cheap, outdated marks are read
// only for the lines that are rendered, and for those that follow an edited line.

import { isPassing } from '../api/client';
import { lineOf, type TalkLine, type WireLine, withMarks } from './lines';

/** Changes within this time are covered by one read. */
const SETTLE_MS = 150;
const RETRY_MS = 5_000;

export class LineMarks {
  /** The ids of the answers that an edit has withheld, and that the reader has not seen since. */
  #unnoticed = $state.raw<ReadonlySet<string>>(new Set());
  /** The ids of the lines whose marks may be outdated. */
  #stale = new Set<string>();
  #shown = new Set<string>();
  /** The order of the earliest edited line whose consequences have not been read. */
  #editedOrder = Infinity;
  /** Set from the moment that a read is scheduled until it has finished. */
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;

  /** `pageBefore` fetches up to `limit` of the latest lines before an order, oldest first. */
  constructor(
    readonly talk: { lines: readonly TalkLine[] },
    readonly pageBefore: (order: number, limit: number) => Promise<readonly WireLine[]>,
  ) {}

  get unnoticed(): TalkLine[] {
    const ids = this.#unnoticed;
    return ids.size === 0 ? [] : this.talk.lines.filter(({ id, withheld, isDeleted }) => ids.has(id) && withheld !== null && !isDeleted);
  }

  acknowledge(id: string): void {
    if (this.#unnoticed.has(id)) this.#unnoticed = new Set([...this.#unnoticed].filter((other) => other !== id));
  }

  acknowledgeAll(): void {
    this.#unnoticed = new Set();
  }

  /** Any mark may have changed. If an edit or a deletion is the cause, `editedOrder` is the order of its line. */
  invalidate(editedOrder = Infinity): void {
    this.#stale = new Set(this.talk.lines.map(({ id }) => id));
    this.#editedOrder = Math.min(this.#editedOrder, editedOrder);
    this.#schedule(SETTLE_MS);
  }

  /** Includes a new line in a pending read, because the lines that are replayed after a reconnect may have marks. */
  include(id: string): void {
    if (this.#timer !== undefined) this.#stale.add(id);
  }

  /** Sets the lines that are rendered. */
  show(lines: readonly TalkLine[]): void {
    this.#shown = new Set(lines.map(({ id }) => id));
    if (lines.some(({ id }) => this.#stale.has(id))) this.#schedule(SETTLE_MS);
  }

  close(): void {
    this.#isClosed = true;
  }

  #schedule(ms: number): void {
    this.#timer ??= setTimeout(() => void this.#read(), ms);
  }

  #due(): TalkLine[] {
    return this.talk.lines.filter(({ id, order }) => this.#stale.has(id) && (this.#shown.has(id) || order >= this.#editedOrder));
  }

  async #read(): Promise<void> {
    try {
      for (let due = this.#due(); due.length > 0 && !this.#isClosed; due = this.#due()) await this.#readLastPage(due);
      this.#editedOrder = Infinity;
      this.#timer = undefined;
    } catch (error) {
      this.#timer = undefined;
      if (isPassing(error)) this.#schedule(RETRY_MS);
    }
  }

  async #readLastPage(due: readonly TalkLine[]): Promise<void> {
    const stale = this.#stale;
    const before = (due.at(-1)?.order ?? 0) + 1;
    const page = await this.pageBefore(before, due.length);
    // Another change came during the request, so the response may be outdated already.
    if (stale !== this.#stale) return;

    const from = page[0]?.order ?? 0;
    for (const { id, order } of due) if (order >= from) stale.delete(id);
    this.#apply(new Map(page.map((wire) => [wire.id, lineOf(wire)])));
  }

  #apply(fresh: ReadonlyMap<string, TalkLine>): void {
    const { lines } = this.talk;
    const takenBack = lines.filter(({ id, order, withheld }) => order > this.#editedOrder && withheld === null && fresh.get(id)?.withheld === 'taken_back');
    if (takenBack.length > 0) this.#unnoticed = new Set([...this.#unnoticed, ...takenBack.map(({ id }) => id)]);

    const marked = lines.map((line) => withMarks(line, fresh.get(line.id) ?? line));
    if (marked.some((line, at) => line !== lines[at])) this.talk.lines = marked;
  }
}
