<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import type { Move } from '../../lib/live/happening';
  import { describeError } from '../../lib/api/plain';
  import { to } from '../../lib/route';
  import { fetchPastScenes } from '../../lib/world/questions';
  import Scene from '../map/Scene.svelte';
  import Notice from '../Notice.svelte';

  let { world }: { world: string } = $props();

  const FIRST_PAGE = 40;
  const LATER_PAGE = 200;
  const scenes = new Answer(() => fetchPastScenes(world, FIRST_PAGE, null));
  /** The first page, and those that were read since. */
  let shown: { items: Move[]; nextCursor: string | null } | null = $derived(scenes.value);
  let isBusy = $state(false);
  let failure = $state<string | null>(null);

  async function showEarlier(): Promise<void> {
    const before = shown;
    if (before === null || isBusy) return;

    isBusy = true;
    failure = null;
    try {
      const { items, nextCursor } = await fetchPastScenes(world, LATER_PAGE, before.nextCursor);
      if (shown === before) shown = { items: [...before.items, ...items], nextCursor };
    } catch (error) {
      failure = describeError(error);
    } finally {
      isBusy = false;
    }
  }
</script>

{#if scenes.failure}
  <Notice urgent title="The scenes can’t be shown" text={scenes.failure} action="Try again" onaction={scenes.again} />
{:else if shown === null}
  <p class="soft waiting" role="status">One moment …</p>
{:else if shown.items.length === 0}
  <Notice title="Nothing has happened yet" text="They set out as soon as somebody looks."><a class="button primary" href={to.world(world)}>Look in</a></Notice>
{:else}
  <div class="scenes">
    {#each shown.items as move (move.id)}<Scene {world} {move} />{/each}
  </div>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  {#if shown.nextCursor !== null}<button type="button" class="button" aria-disabled={isBusy} onclick={showEarlier}>Earlier scenes</button>{/if}
{/if}

<style>
  .scenes {
    max-width: 46rem;
    padding-bottom: var(--s4);
  }
</style>
