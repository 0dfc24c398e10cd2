// The worlds of the server, fetched once for all views.

import { untrack } from 'svelte';
import { on } from 'svelte/events';
import { ask, client, describe, type World } from './api/client';
import { casts } from './casts.svelte';
import { hasChat } from './front';

const RETRY_MS = 3_000;

/** index.html preloads this address. */
const fetchWorlds = () => ask(client.GET('/api/worlds', { params: { query: { built_in: true } } }));

class Worlds {
  all = $state.raw<World[] | null>(null);
  /** The home of people's characters that have no other. It is in no list. */
  builtIn = $state.raw<World | null>(null);
  error = $state<string | null>(null);
  /** Changes when a world is opened or closed. Undefined until the worlds are known. */
  running = $derived(this.all?.map(({ name }) => name).join());
  /** The user may operate the server, even if they may enter none of its worlds. */
  isOperator = $derived(this.all?.some((world) => world.mayOperateServer) ?? false);

  /** This browser's other tabs. */
  #tabs: BroadcastChannel | null = null;

  /** Starts fetching, and retries until they have loaded. They are asked for again when the person comes back to the page. */
  watch(): void {
    $effect(() => {
      const again = (): void => void this.refresh();
      const told = (message: Event): void => {
        casts.edition = (message as MessageEvent<number>).data;
        again();
      };
      const tabs = new BroadcastChannel('parlor.worlds');
      this.#tabs = tabs;
      const ends = [on(tabs, 'message', told), on(window, 'focus', again), on(document, 'visibilitychange', () => document.hidden || again())];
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

  /** The world that Home shows: the one that the server was started with, if it was started with one. */
  get front(): World | null {
    const started = this.all?.filter(({ opened }) => !opened) ?? [];
    return started.length === 1 ? (started[0] ?? null) : null;
  }

  named(name: string | null | undefined): World | null {
    return this.all?.find((world) => world.name === name) ?? null;
  }

  /** The world of a talk that can go on. People's own characters go on in a closed world, which then looks like the built-in one. */
  hosting(name: string | undefined): World | null {
    return this.named(name) ?? (name && this.builtIn ? { ...this.builtIn, name } : null);
  }

  /** This person can add characters, if they have an account. */
  get takesCards(): boolean {
    return (this.all?.some(hasChat) ?? false) || (this.isOperator && this.builtIn !== null);
  }

  /** Takes note of a world that has changed. */
  put(changed: World): void {
    this.all = this.all?.map((world) => (world.name === changed.name ? changed : world)) ?? null;
  }

  async load(): Promise<void> {
    try {
      const list = await fetchWorlds();
      this.all = list.items;
      this.builtIn = list.builtIn ?? null;
      this.error = null;
    } catch (error) {
      this.error = describe(error);
    }
  }

  /** The operator has changed which worlds run, what is in them, or who speaks in them. */
  async changed({ hasNewPictures = false } = {}): Promise<void> {
    if (hasNewPictures) casts.edition = Date.now();
    this.#tabs?.postMessage(casts.edition);
    await this.load();
  }

  /** Views follow their world, so the list is replaced only if it differs. The casts are fetched again too. */
  async refresh(): Promise<void> {
    if (this.all === null) return;
    // If this fails the list stays as it was; the page says elsewhere that the server is away.
    const list = await fetchWorlds().catch(() => null);
    if (list === null) return;
    if (JSON.stringify(list.items) !== JSON.stringify(this.all)) this.all = list.items;
    if (JSON.stringify(list.builtIn ?? null) !== JSON.stringify(this.builtIn)) this.builtIn = list.builtIn ?? null;
    for (const { name } of list.items) casts.renew(name);
  }
}

export const worlds = new Worlds();
