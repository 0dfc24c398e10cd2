<script lang="ts">
  import type { World } from '../../lib/api/client';
  import { isWatched, stageOf } from '../../lib/front';
  import { setPageTitle } from '../../lib/title.svelte';
  import { followChanges } from '../../lib/world/changes';
  import Later from '../Later.svelte';
  import Listening from './Listening.svelte';

  /** `isMap`: the URL asks for the map, whatever stage the world has chosen. */
  let { world, isMap }: { world: World; isMap: boolean } = $props();

  const nest = () => import('../companions/Nest.svelte');
  const mystery = () => import('../case/CaseNow.svelte');
  const map = () => import('../map/MapNow.svelte');
  const portraits = () => import('../wall/Portraits.svelte');

  const load = $derived.by(() => {
    if (stageOf(world) === 'nest') return nest;
    if (stageOf(world) === 'case') return mystery;
    if (!isWatched(world)) return portraits;
    return world.stage === 'map' || (isMap && world.mechanics.includes('travel')) ? map : null;
  });

  setPageTitle(() => [world.title]);
  $effect(followChanges);
</script>

{#if load}<Later {load} props={{ world }} />{:else}<Listening {world} />{/if}
