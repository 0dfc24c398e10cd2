<script lang="ts">
  import type { Member } from '../../lib/talks/rooms';
  import Face from '../Face.svelte';
  import MemberFace from './MemberFace.svelte';

  /** Whom a talk is with: one character, or a room's members, of whom up to three are shown. */
  type Company = { name: string; thumbnail: string | null } | { world: string; others: readonly Member[] };
  let { of, size }: { of: Company; size: string } = $props();

  const FACES_MAX = 3;
</script>

{#if 'thumbnail' in of}
  {const { name, thumbnail } = $derived(of)}
  <Face {name} {size} picture={() => thumbnail} />
{:else}
  {const shown = $derived(of.others.slice(0, FACES_MAX))}
  <span class="faces" style:--side={size}>
    {#each shown as who (who.seat)}<span class="one"><MemberFace world={of.world} {who} size={shown.length > 1 ? `calc(${size} * ${shown.length > 2 ? 0.56 : 0.66})` : size} /></span>{/each}
  </span>
{/if}

<style>
  .faces {
    display: grid;
    flex: none;
    width: var(--side);
    height: var(--side);
  }
  .one {
    grid-area: 1 / 1;
    place-self: start;
  }
  .one:nth-child(2) {
    place-self: end;
  }
  .one:nth-child(3) {
    place-self: end start;
  }
  .one:first-child:nth-last-child(3) {
    justify-self: center;
  }
</style>
