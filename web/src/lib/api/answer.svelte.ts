// The result of a request that depends on what a view shows.

import { untrack } from 'svelte';
import { isPassing, Refusal } from './client';
import { describeError } from './plain';

const RETRY_MS = 3_000;

export class Answer<T> {
  value = $state.raw<T | null>(null);
  failure = $state<string | null>(null);
  /** The server says that there is no such thing. */
  isMissing = $state(false);
  #round = $state(0);

  /**
   * Refetches whenever the state that `question` reads changes, while the calling component is mounted. The latest
   * request wins, and transient failures are retried. `question` returns null when there is nothing to fetch. With
   * `keeps`, the previous answer stays until the next one arrives.
   */
  constructor(question: () => Promise<T> | null, { keeps = false } = {}) {
    $effect(() => {
      void this.#round;
      let isCurrent = true;
      let retry: ReturnType<typeof setTimeout> | undefined;
      const asked = question();
      untrack(() => {
        if (!keeps) this.value = null;
        if (asked === null) this.failure = null;
      });
      asked?.then(
        (value) => isCurrent && this.#settle(value, null),
        (error: unknown) => {
          if (!isCurrent) return;
          this.#settle(null, error);
          if (isPassing(error)) retry = setTimeout(this.again, RETRY_MS);
        },
      );
      return () => {
        isCurrent = false;
        clearTimeout(retry);
      };
    });
  }

  again = (): void => {
    this.#round += 1;
  };

  #settle(value: T | null, error: unknown): void {
    this.value = value;
    this.failure = error === null ? null : describeError(error);
    this.isMissing = error instanceof Refusal && error.status === 404;
  }
}
