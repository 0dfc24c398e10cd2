// The worlds of the server, fetched once for all views.

import { untrack } from 'svelte';
import { on } from 'svelte/events';
import { ask, client, describe, type World } from './api/client';

const RETRY_MS = 3_000;

const voicesOf = (all: readonly World[]): string => JSON.stringify(all.map(({ name, model, ownLife }) => [name, model, ownLife]));

class Worlds {
  all = $state.raw<World[] | null>(null);
  error = $state<string | null>(null);

  /** This browser's other tabs. */
  #tabs: BroadcastChannel | null = null;

  /** Starts fetching, and retries until they have loaded. They are asked for again when the person comes back to the page. */
  watch(): void {
    $effect(() => {
      const again = (): void => void this.#refresh();
      const tabs = new BroadcastChannel('parlor.worlds');
      this.#tabs = tabs;
      const ends = [on(tabs, 'message', again), on(window, 'focus', again), on(document, 'visibilitychange', () => document.hidden || again())];
      return () => {
        for (const end of ends) end();
        tabs.close();
      };
    });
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

  /** The operator has changed which worlds run, or who speaks in them. */
  async changed(): Promise<void> {
    this.#tabs?.postMessage(null);
    await this.load();
  }

  /** Views follow their world, so the list is replaced only if it has other worlds or models. */
  async #refresh(): Promise<void> {
    if (this.all === null) return;
    // If this fails the list stays as it was; the page says elsewhere that the server is away.
    const list = await ask(client.GET('/api/worlds')).catch(() => null);
    if (list && voicesOf(list.items) !== voicesOf(this.all)) this.all = list.items;
  }
}

export const worlds = new Worlds();
