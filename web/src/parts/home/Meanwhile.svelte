<script lang="ts">
  import { me } from '../../lib/me.svelte';
  import Later from '../Later.svelte';

  /** `isStrip`: above the stage of a server that has one world. */
  let { isStrip = false }: { isStrip?: boolean } = $props();

  const load = () => import('../talks/GoOn.svelte');
</script>

<!-- A stranger has no talk to resume, so don't make them wait for that component to load. -->
{#if me.account}<div class={['meanwhile', { strip: isStrip }]}><Later {load} props={{}} as="sheet" /></div>{/if}

<style>
  .meanwhile:has(:global(*)) {
    margin-bottom: var(--s5);
  }
  .strip:has(:global(*)) {
    margin: 0;
    padding: var(--s1) var(--gutter);
    border-bottom: 1px solid var(--line);
  }
  /* Keeps the strip short, to leave the space to the stage. */
  .strip :global(.card) {
    padding-block: var(--s1);
  }
  @media (width <= 46rem) {
    .strip :global(:is(.speech, time)) {
      display: none;
    }
  }
  /* A small phone needs the room for the lines, and has the latest talk under Talks. */
  @media (width <= 46rem) and (height <= 50rem) {
    .strip:not(:has(:global(.news))),
    .strip :global(.last) {
      display: none;
    }
  }
</style>
