<script lang="ts">
  import type { ClosedWorld } from '../../lib/talks/closed.svelte';
  import Face from '../Face.svelte';
  import ClosedNote from '../talks/ClosedNote.svelte';

  // The user's own characters in a world that is closed.
  let { world }: { world: ClosedWorld } = $props();

  const own = $derived(world.characters.filter((one) => one.own));
</script>

{#if own.length > 0}
  <ul aria-label="Your characters in {world.title}">
    {#each own as { id, name } (id)}<li><Face {name} size="3rem" /> <bdi>{name}</bdi></li>{/each}
  </ul>
  <ClosedNote {world} />
{/if}

<style>
  ul,
  li {
    display: flex;
    align-items: center;
    gap: var(--s3);
    font-weight: 500;
    overflow-wrap: anywhere;
  }
  ul {
    flex-wrap: wrap;
    column-gap: var(--s5);
  }
</style>
