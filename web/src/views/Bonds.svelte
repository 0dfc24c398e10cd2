<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import { Answer } from '../lib/api/answer.svelte';
  import type { World } from '../lib/api/client';
  import { fetchBonds, type Every, graphMlPath } from '../lib/bonds/graph';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import BondsOverTime from '../parts/bonds/BondsOverTime.svelte';
  import Notice from '../parts/Notice.svelte';
  import TabHead from '../parts/world/TabHead.svelte';

  let { world }: { world: World } = $props();

  const EVERY: readonly Every[] = ['week', 'day', 'hour'];

  const at = $derived(world.name);
  const every = $derived(EVERY.find((one) => one === router.query.get('every')) ?? null);
  const answer = new Answer(() => fetchBonds(at, every), { keeps: true });
  const graph = $derived(answer.value);
  const names = $derived(graph?.characters.map(({ name }) => name).sort((a, b) => a.localeCompare(b)) ?? []);
  const chosen = $derived(names.find((name) => name === router.query.get('of')) ?? null);

  function change(key: 'every' | 'of', value: string): void {
    router.ask({ ...Object.fromEntries(router.query), [key]: value });
  }
</script>

<div class="page">
  <TabHead {world} section="Relationships" about="Who speaks to whom, how often and how warmly." />
  <div class="controls">
    <div>
      <label class="label" for="every">Time</label>
      <select id="every" class="field" value={every ?? ''} onchange={(event) => change('every', event.currentTarget.value)}>
        <option value="">All of it</option>
        {#each EVERY as one (one)}<option value={one}>By the {one}</option>{/each}
      </select>
    </div>
    <div>
      <label class="label" for="of">Whose</label>
      <select id="of" class="field" value={chosen ?? ''} onchange={(event) => change('of', event.currentTarget.value)}>
        <option value="">Everybody’s</option>
        {#each names as name (name)}<option value={name}>{name}</option>{/each}
      </select>
    </div>
    <a class="button" href={graphMlPath(at, every)} download="{at}.graphml" title="For Gephi or networkx"><Download size={16} aria-hidden="true" /> GraphML</a>
  </div>
  {#if answer.failure}
    <Notice urgent title="The relationships can’t be shown" text={answer.failure} action="Try again" onaction={answer.again} />
  {:else if graph === null}
    <p class="soft" role="status">Counting lines …</p>
  {:else if graph.bonds.length === 0}
    <Notice title="No relationships yet" text="They grow as the characters talk with each other." action="Look in on them" onaction={() => router.go(to.world(at))} />
  {:else}
    {#if !graph.complete}<p class="soft">Much was said here: only the latest lines are counted.</p>{/if}
    <BondsOverTime {graph} {chosen} onchoose={(name) => change('of', name ?? '')} />
  {/if}
</div>

<style>
  .controls {
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    gap: var(--s3);
    padding-bottom: var(--s4);
  }
  select {
    max-width: 9rem;
  }
</style>
