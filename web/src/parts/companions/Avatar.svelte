<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import type { Mood } from '../../lib/companions/companions.svelte';
  import { markOf } from '../../lib/companions/marks.svelte';
  import DrawnAvatar from './DrawnAvatar.svelte';

  interface Props {
    world: string;
    /** The slug of the character that it is a copy of. */
    character: string;
    /** The companion's id. Companions of the same kind each get a distinguishing mark. */
    creature: string;
    mood: Mood;
    /** Its width and height, as a CSS length. */
    size: string;
    talks?: boolean;
    /** Its eyes are shut. */
    still?: boolean;
  }
  let { world, character, creature, mood, size, talks = false, still = false }: Props = $props();

  const cast = $derived(casts.of(world));
  const kind = $derived(cast?.find(({ slug }) => slug === character));
  const picture = $derived(kind && casts.picture(world, kind.name));
  const mark = $derived(markOf(creature));
</script>

<span class="avatar" style:--size={size} aria-hidden="true">
  {#if picture}
    <!-- A picture may contain a separate view for each mood, selected by the URL fragment. -->
    <img src="{picture}#{still ? 'asleep' : mood}" alt="" />
  {:else if cast}
    <DrawnAvatar {character} {creature} {mood} {talks} {still} />
  {/if}
  {#if mark}
    <svg class="own-mark" viewBox="0 0 24 24"><circle cx="12" cy="12" r="11" fill={mark.colour} /><path d={mark.shape} /></svg>
  {/if}
</span>

<style>
  .avatar {
    display: grid;
    grid-template: 100% / 100%;
    flex: none;
    width: var(--size);
    height: var(--size);
  }
  .avatar > :global(*) {
    grid-area: 1 / 1;
  }
  img {
    display: block;
    width: 100%;
    height: 100%;
    border-radius: 12%;
    object-fit: cover;
  }
  .own-mark {
    align-self: end;
    width: clamp(0.875rem, 30%, 2.25rem);
  }
  circle {
    stroke: #fffaf0;
    stroke-width: 2;
  }
  path {
    fill: #fffaf0;
  }
</style>
