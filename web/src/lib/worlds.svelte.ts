// The worlds of the server, fetched once for all views.

import { untrack } from 'svelte';
import { ask, client, describe, type World } from './api/client';

const RETRY_MS = 3_000;

class Worlds {
  all = $state.raw<World[] | null>(null);
  error = $state<string | null>(null);

  /** Starts fetching, and retries until they have loaded. */
  watch(): void {
    $effect(() => {
      if (this.all !== null) return;
      untrack(() => void this.load());
      const timer = setInterval(() => void this.load(), RETRY_MS);
      return () => clearInterval(timer);
    });
  }

  /** The server's world, if it has only one. */
  get only(): World | null {
    return this.all?.length === 1 ? (this.all[0] ?? null) : null;
  }

  named(name: string | null | undefined): World | null {
    return this.all?.find((world) => world.name === name) ?? null;
  }

  /** Takes note of a world that has changed. */
  put(changed: World): void {
    this.all = this.all?.map((world) => (world.name === changed.name ? changed : world)) ?? null;
  }

  async load(): Promise<void> {
    try {
      this.all = (await ask(client.GET('/api/worlds'))).items;
      this.error = null;
    } catch (error) {
      this.error = describe(error);
    }
  }
}

export const worlds = new Worlds();
