// How many conversations of their companions somebody has not read: asked for now and then while the page
// is looked at, since no connection is kept for it.

import { untrack } from 'svelte';
import { ask, client } from './api/client';
import { hasCompanions } from './front';
import { me } from './me.svelte';
import { worlds } from './worlds.svelte';

const EVERY_MS = 60_000;

class Unread {
  count = $state(0);
  /** Begins to ask, for as long as the page is there. */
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
      // The next time may be better; a badge is not worth a word.
    }
  }
}

export const unread = new Unread();
