// The worlds that don't run now, and in which this person has characters or talks.

import { untrack } from 'svelte';
import { ask, client } from '../api/client';
import type { components } from '../api/schema';
import { me, perVisitor } from '../me.svelte';
import { worlds } from '../worlds.svelte';

export type ClosedWorld = components['schemas']['ClosedWorld'];

const RETRY_MS = 3_000;

class ClosedWorlds {
  #loaded = $state.raw<readonly ClosedWorld[] | null>(null);

  /** Null until loaded. */
  all = $derived(this.#loaded?.filter(({ name }) => worlds.named(name) === null) ?? null);

  named(world: string | undefined): ClosedWorld | null {
    return this.all?.find(({ name }) => name === world) ?? null;
  }

  /** The closed world that the character with this id has to wait for. One's own characters never wait. */
  homeOf(character: string | null): ClosedWorld | null {
    return this.all?.find(({ characters }) => characters.some(({ id, own }) => id === character && !own)) ?? null;
  }

  nameOf(character: string): string | null {
    return this.#loaded?.flatMap(({ characters }) => characters).find(({ id }) => id === character)?.name ?? null;
  }

  /** Rejects if the server can't be asked. */
  async load(): Promise<void> {
    this.#loaded = (await ask(client.GET('/me/closed-worlds'))).items;
  }
}

export const closedWorlds = perVisitor(() => new ClosedWorlds());

/** Keeps the current user's list up to date while the calling component is mounted. */
export function watchClosedWorlds(): void {
  $effect(() => {
    const closed = closedWorlds();
    if (me.account === null || worlds.running === undefined) return;

    let isCurrent = true;
    const load = (): void => {
      if (isCurrent) closed.load().catch((error: unknown) => me.isSignedOutBy(error) || setTimeout(load, RETRY_MS));
    };
    untrack(load);
    return () => (isCurrent = false);
  });
}
