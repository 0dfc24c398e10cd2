// The worlds that come with Parlor, which an operator opens and closes.

import { untrack } from 'svelte';
import { announcer } from './announce.svelte';
import { ask, client } from './api/client';
import type { components } from './api/schema';
import { worlds } from './worlds.svelte';

export type BundledWorld = components['schemas']['BundledWorld'];

const named = (world: string) => ({ params: { path: { world } } });

class Bundled {
  /** Those that can be opened or closed. Empty for a visitor. */
  all = $state.raw<readonly BundledWorld[]>([]);
  isKnown = $state(false);

  /** Keeps the list up to date while the calling component is mounted. */
  watch(): void {
    $effect(() => {
      void worlds.running;
      if (worlds.isOperator) untrack(() => void this.#load());
      else this.all = [];
    });
  }

  async open(name: string): Promise<void> {
    await ask(client.PUT('/api/bundled-worlds/{world}', named(name)));
    await this.#changed(name, 'open');
  }

  async close(name: string): Promise<void> {
    await ask(client.DELETE('/api/bundled-worlds/{world}', named(name)));
    await this.#changed(name, 'closed');
  }

  async #changed(name: string, state: 'open' | 'closed'): Promise<void> {
    await Promise.all([this.#load(), worlds.changed()]);
    announcer.say(`${this.all.find((world) => world.name === name)?.title ?? name} is ${state}.`);
  }

  async #load(): Promise<void> {
    // If this fails, the list is unchanged. The page reports elsewhere that the server is
    // unreachable.
    const list = await ask(client.GET('/api/bundled-worlds')).catch(() => null);
    if (list) this.all = list.items.filter(({ fixed }) => !fixed);
    this.isKnown = true;
  }
}

export const bundled = new Bundled();
