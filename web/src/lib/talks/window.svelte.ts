// The part of a long talk that is rendered. This keeps the cost of a keystroke or a new line
// independent of the talk's length.

import type { TalkLine } from './lines';

/** How many lines are shown at first, added when the reader nears an end, and shown at most. */
export const SHOWN_FIRST = 60;
export const STEP = 40;
export const SHOWN_MAX = 140;

export class LineWindow {
  /** The orders of the first and last line that are shown; null while the reader keeps up with the latest. */
  #bounds = $state.raw<{ first: number; last: number | null } | null>(null);

  /** `all` returns the lines that are loaded, oldest first. */
  constructor(readonly all: () => readonly TalkLine[]) {}

  /** The index of the first line that is shown. */
  get start(): number {
    return this.#bounds === null ? Math.max(0, this.all().length - SHOWN_FIRST) : this.#indexOf(this.#bounds.first);
  }

  /** The index after the last one. */
  get end(): number {
    const last = this.#bounds?.last ?? null;
    return Math.min(this.start + SHOWN_MAX, last === null ? this.all().length : this.#indexOf(last + 1));
  }

  get isAtEnd(): boolean {
    return this.end === this.all().length;
  }

  /** Keeps up with the latest lines from now on. */
  follow(): void {
    this.#bounds = null;
  }

  /** Keeps the lines that are shown, whatever comes after them. */
  hold(): void {
    if (this.#bounds === null) this.#show(this.start, this.end);
  }

  earlier(): void {
    const start = Math.max(0, this.start - STEP);
    this.#show(start, Math.min(this.end, start + SHOWN_MAX));
  }

  later(): void {
    const end = Math.min(this.all().length, this.end + STEP);
    this.#show(Math.max(this.start, end - SHOWN_MAX), end);
  }

  around(index: number): void {
    this.#show(Math.max(0, index - STEP), index + STEP);
  }

  #show(start: number, end: number): void {
    const all = this.all();
    this.#bounds = { first: all[start]?.order ?? 0, last: end >= all.length ? null : (all[end - 1]?.order ?? null) };
  }

  /** The index of the first line at or after this order. */
  #indexOf(order: number): number {
    const all = this.all();
    let [low, high] = [0, all.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((all[middle]?.order ?? 0) < order) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
