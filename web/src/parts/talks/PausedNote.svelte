<script lang="ts">
  import type { World } from '../../lib/api/client';
  import { describeError } from '../../lib/api/plain';
  import { setPaused } from '../../lib/world/changes';
  import { worlds } from '../../lib/worlds.svelte';

  /** Says in a talk that its world is paused, and lets an operator resume it. */
  let { world }: { world: World } = $props();

  const REFRESH_MS = 5_000;
  let failure = $state<string | null>(null);

  // A talk's connection doesn't report that somebody else has resumed the world.
  $effect(() => {
    const timer = setInterval(() => void worlds.refresh(), REFRESH_MS);
    return () => clearInterval(timer);
  });

  function resume(): void {
    setPaused(world.name, false).catch((error) => (failure = describeError(error)));
  }
</script>

<p role="status">{failure ?? 'The world is paused, so nobody answers until it goes on.'}</p>
{#if world.mayOperate}
  <button type="button" class="button small" onclick={resume}>Resume</button>
{/if}
