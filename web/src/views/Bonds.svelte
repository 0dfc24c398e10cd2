<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import { describe } from '../lib/api/client';
  import { askBonds, graphMlPath, type BondGraph, type Every } from '../lib/bonds/graph';
  import { casts } from '../lib/casts.svelte';
  import { feed } from '../lib/live/feed.svelte';
  import { offerPictures } from '../lib/pictures';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import BondsOverTime from '../parts/bonds/BondsOverTime.svelte';
  import Notice from '../parts/Notice.svelte';
  import WorldHead from '../parts/world/WorldHead.svelte';

  const EVERY: readonly Every[] = ['week', 'day', 'hour'];

  const world = $derived(router.route.view === 'bonds' ? router.route.world : '');
  const every = $derived(EVERY.find((one) => one === router.query.get('every')) ?? null);
  /** Grows when it is tried again. */
  let round = $state(0);
  let graph = $state.raw<BondGraph | null>(null);
  let failure = $state<string | null>(null);

  const names = $derived(graph?.characters.map(({ name }) => name).sort((a, b) => a.localeCompare(b)) ?? []);
  const chosen = $derived(names.find((name) => name === router.query.get('of')) ?? null);

  offerPictures((name) => casts.picture(world, name));
  feed.leave();

  $effect(() => {
    void round;
    failure = null;
    if (world === '') return;
    let isCurrent = true;
    askBonds(world, every).then(
      (found) => isCurrent && (graph = found),
      (error) => isCurrent && (failure = describe(error)),
    );
    return () => (isCurrent = false);
  });

  function change(key: 'every' | 'of', value: string): void {
    router.ask({ ...Object.fromEntries(router.query), [key]: value });
  }
</script>

<div class="page">
  <div class="head">
    <WorldHead {world} title="Bonds" about="Who speaks to whom, how often and how warmly." beside={{ path: to.knows(world), title: 'Who knows it' }} />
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
      <a class="button" href={graphMlPath(world, every)} download="{world}.graphml" title="For Gephi or networkx"><Download size={16} aria-hidden="true" /> GraphML</a>
    </div>
  </div>
  {#if failure}
    <Notice urgent title="The bonds can’t be shown" text={failure} action="Try again" onaction={() => (round += 1)} />
  {:else if graph === null}
    <p class="soft" role="status">Counting lines …</p>
  {:else if graph.bonds.length === 0}
    <Notice title="No bonds yet" text="They grow as the characters talk with each other." action="Look in on them" onaction={() => router.go(to.house(world))} />
  {:else}
    {#if !graph.complete}<p class="soft">Much was said here: only the latest lines are counted.</p>{/if}
    <BondsOverTime {graph} {chosen} onchoose={(name) => change('of', name ?? '')} />
  {/if}
</div>

<style>
  .page {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s4);
    max-width: 96rem;
    margin-inline: auto;
    padding: var(--s5) clamp(var(--s3), 2vw, var(--s6)) var(--s6);
  }
  .head,
  .controls {
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    justify-content: space-between;
    gap: var(--s3);
  }
  .controls {
    justify-content: start;
  }
  select {
    max-width: 9rem;
  }
</style>
