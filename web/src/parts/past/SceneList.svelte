<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import { to } from '../../lib/route';
  import { fetchScenes } from '../../lib/world/questions';
  import Scene from '../map/Scene.svelte';
  import Notice from '../Notice.svelte';

  let { world }: { world: string } = $props();

  const FIRST = 40;
  const SCENES_MAX = 200;
  let limit = $state(FIRST);
  const scenes = new Answer(() => fetchScenes(world, limit), { keeps: true });
</script>

{#if scenes.failure}
  <Notice urgent title="The scenes can’t be shown" text={scenes.failure} action="Try again" onaction={scenes.again} />
{:else if scenes.value === null}
  <p class="soft waiting" role="status">One moment …</p>
{:else if scenes.value.length === 0}
  <Notice title="Nothing has happened yet" text="They set out as soon as somebody looks."><a class="button primary" href={to.world(world)}>Look in</a></Notice>
{:else}
  <div class="scenes">
    {#each scenes.value as move (move.id)}<Scene {world} {move} />{/each}
  </div>
  {#if scenes.value.length === FIRST}<button type="button" class="button" onclick={() => (limit = SCENES_MAX)}>Earlier scenes</button>{/if}
{/if}

<style>
  .scenes {
    max-width: 46rem;
    padding-bottom: var(--s4);
  }
</style>
