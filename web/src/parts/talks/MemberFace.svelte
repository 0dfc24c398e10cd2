<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import { offerPictures } from '../../lib/pictures';
  import type { Likeness } from '../../lib/talks/rooms';
  import Avatar from '../companions/Avatar.svelte';
  import Face from '../Face.svelte';

  let { world, who, size }: { world: string; who: Likeness; size: string } = $props();

  const isPerson = $derived(who.role === 'user');

  offerPictures((name) => (isPerson ? null : casts.picture(world, name)));
</script>

{#if who.character && who.companion}
  <Avatar character={who.character} creature={who.companion} mood="neutral" {size} />
{:else}
  <Face name={who.name} {size} plain={isPerson} />
{/if}
