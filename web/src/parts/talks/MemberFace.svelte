<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import type { Likeness } from '../../lib/talks/rooms';
  import Avatar from '../companions/Avatar.svelte';
  import Face from '../Face.svelte';

  let { world, who, size }: { world: string; who: Likeness; size: string } = $props();
</script>

{#if who.character && who.companion}
  <Avatar {world} character={who.character} creature={who.companion} mood="neutral" {size} />
{:else if who.role === 'user'}
  <Face name={who.name} {size} plain />
{:else}
  <Face name={who.name} {size} picture={() => casts.picture(world, who.name)} />
{/if}
