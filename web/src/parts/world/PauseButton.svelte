<script lang="ts">
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import type { World } from '../../lib/api/client';
  import { describeError } from '../../lib/api/plain';
  import { setPaused } from '../../lib/world/changes';

  interface Props {
    world: World;
    /** Reading is paused on this page only. A visitor can't pause the world itself. */
    isHeld: boolean;
    /** Called with an error message, or with null when a new attempt starts. */
    onfailure: (text: string | null) => void;
  }
  let { world, isHeld = $bindable(), onfailure }: Props = $props();

  const isPaused = $derived(world.mayOperate ? world.paused : isHeld);
  const name = $derived(isPaused ? 'Resume' : 'Pause');

  function turn(): void {
    onfailure(null);
    if (world.mayOperate) setPaused(world.name, !isPaused).catch((error) => onfailure(describeError(error)));
    else isHeld = !isHeld;
  }
</script>

<button type="button" class="button" aria-label={name} title="{name} {world.mayOperate ? 'this world, for everybody' : 'the reading'}" onclick={turn}>
  {#if isPaused}<Play size={18} aria-hidden="true" />{:else}<Pause size={18} aria-hidden="true" />{/if}
</button>

<style>
  .button {
    flex: none;
    width: 2.5rem;
    margin-left: auto;
    padding: 0;
  }
</style>
