<script lang="ts">
  import type { World } from '../../lib/api/client';
  import { companionsOf } from '../../lib/companions/companions.svelte';
  import { me } from '../../lib/me.svelte';
  import Later from '../Later.svelte';
  import WhoIsHere from '../you/WhoIsHere.svelte';
  import SampleNest from './SampleNest.svelte';

  /** Shows the user's own nest, or a sample nest if they have no account. */
  let { world }: { world: World } = $props();

  const loadOwn = () => import('./OwnNest.svelte');
  const owned = $derived(companionsOf(world.name));
</script>

<WhoIsHere level={2}>
  {#key owned}
    {#if me.account === null || me.isGuest}<SampleNest {world} />{:else}<Later load={loadOwn} props={{ owned }} />{/if}
  {/key}
</WhoIsHere>
