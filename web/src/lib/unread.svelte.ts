// The number of unread companion conversations. It is polled while the page is visible, since it has no connection.

import { untrack } from 'svelte';
import { ask, client } from './api/client';
import { hasCompanions } from './front';
import { me } from './me.svelte';
import { worlds } from './worlds.svelte';

const EVERY_MS = 60_000;

class Unread {
  count = $state(0);
  /** Starts polling, for the life of the page. */
  watch(): void {
    if (!me.ready) void me.load();
    $effect(() => {
      if (!me.ready || me.account === null) this.count = 0;
      else if (worlds.all !== null && !me.isGuest) untrack(() => void this.ask());
    });
    $effect(() => {
      const again = (): void => void this.ask();
      const timer = setInterval(again, EVERY_MS);
      document.addEventListener('visibilitychange', again);
      return () => {
        clearInterval(timer);
        document.removeEventListener('visibilitychange', again);
      };
    });
  }

  async ask(): Promise<void> {
    const isAny = worlds.all?.some(hasCompanions) ?? false;
    if (me.account === null || me.isGuest || !isAny || document.hidden) return;
    try {
      this.count = (await ask(client.GET('/api/chatroom/unread'))).unread;
    } catch {
      // The next poll may succeed; a badge isn't worth an error message.
    }
  }
}

export const unread = new Unread();
