// A world is paused, resumed or given a new pace, by an operator on this page or elsewhere.

import { announcer } from '../announce.svelte';
import { ask, client } from '../api/client';
import { events } from '../live/events.svelte';
import { worlds } from '../worlds.svelte';

export async function setPaused(world: string, isPaused: boolean): Promise<void> {
  const params = { params: { path: { world } } };
  worlds.put(await ask(isPaused ? client.POST('/api/worlds/{world}/pause', params) : client.POST('/api/worlds/{world}/resume', params)));
}

/** Updates the list of worlds from live events. Returns a function that stops it. */
export const followChanges = (): (() => void) =>
  events.listen((happenings) => {
    for (const change of happenings) {
      if (change.what !== 'world') continue;
      const world = worlds.named(change.world);
      if (world === null) continue;
      const paused = change.paused ?? world.paused;
      if (paused !== world.paused) announcer.say(paused ? 'The world is paused.' : 'The world goes on.');
      worlds.put({ ...world, paused, pace: change.pace ?? world.pace });
    }
  });
