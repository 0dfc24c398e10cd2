<script lang="ts">
  import Coffee from '@lucide/svelte/icons/coffee';
  import Footprints from '@lucide/svelte/icons/footprints';
  import { untrack } from 'svelte';
  import { ask, client, describe, type World } from '../lib/api/client';
  import { casts } from '../lib/casts.svelte';
  import { plural } from '../lib/format';
  import { heading } from '../lib/heading';
  import { feed } from '../lib/live/feed.svelte';
  import { mapOf } from '../lib/map/geography';
  import { beginRun } from '../lib/map/places';
  import { Travels } from '../lib/map/travels.svelte';
  import { offerPictures } from '../lib/pictures';
  import { router } from '../lib/router.svelte';
  import { to } from '../lib/route';
  import type { Size } from '../lib/geometry';
  import { theme } from '../lib/theme.svelte';
  import Ground from '../parts/map/Ground.svelte';
  import OwlPost from '../parts/map/OwlPost.svelte';
  import PlaceMark from '../parts/map/PlaceMark.svelte';
  import Walk from '../parts/map/Walk.svelte';
  import Notice from '../parts/Notice.svelte';
  import WorldChoice from '../parts/WorldChoice.svelte';
  import Pace from '../parts/world/Pace.svelte';
  import PauseButton from '../parts/world/PauseButton.svelte';

  /** Places that are drawn; a map of more is nothing but names. */
  const PLACES_MAX = 40;

  const name = $derived(router.route.view === 'map' ? router.route.world : '');
  let world = $state.raw<World | null>(null);
  let travels = $state.raw<Travels | null>(null);
  let failure = $state<string | null>(null);
  let sheet: HTMLElement | undefined = $state();
  let size = $state.raw<Size>({ w: 0, h: 0 });
  let opened = $state<string | null>(null);

  offerPictures((who) => casts.picture(name, who));

  const places = $derived(travels?.places.slice(0, PLACES_MAX) ?? []);
  const names = $derived(places.map(({ slug }) => slug).join('\n'));
  const geography = $derived(size.w > 0 && names !== '' ? mapOf(names.split('\n'), size) : null);
  const sites = $derived(new Map(geography?.sites.map((site) => [site.slug, site])));
  const nobody = $derived(travels !== null && travels.ready && travels.at.size === 0 && travels.walks.length === 0);
  // As much room as a place has to itself.
  const room = $derived(Math.sqrt((size.w * size.h) / Math.max(1, places.length)));
  const side = $derived(Math.round(Math.min(54, Math.max(20, room * 0.1))));
  const width = $derived(Math.round(Math.min(room * 0.8, 232 + room * 0.18, size.w / 2 - 10)));
  const facesMax = $derived(Math.max(4, Math.floor(width / (side + 2)) * (room > 190 ? 2 : 1)));
  // The last thing that happened at each place, for as long as it is fresh.
  const told = $derived(new Map([...(travels?.scenes.slice(0, 3) ?? [])].reverse().map((move) => [move.fromSlug, move.scene])));

  $effect(() => {
    const of = name;
    const entered = new Travels(of, () => theme.calm);
    travels = entered;
    world = null;
    opened = null;
    void ask(client.GET('/api/worlds/{world}', { params: { path: { world: of } } })).then(
      (found) => of === name && (world = found),
      // The map says what is wrong.
      () => undefined,
    );
    return () => entered.leave();
  });
  $effect(() => {
    if (feed.gaps > 0) untrack(() => void travels?.load());
  });
  $effect(() => {
    document.title = world ? `The map of ${world.title} · Parlor` : 'Map · Parlor';
  });
  async function begin(): Promise<void> {
    failure = null;
    try {
      await beginRun(name);
      await travels?.load();
    } catch (error) {
      failure = describe(error);
    }
  }
  $effect(() => {
    if (!sheet) return;
    const watcher = new ResizeObserver(([entry]) => {
      const box = entry?.contentRect;
      if (box) size = { w: Math.round(box.width), h: Math.round(box.height) };
    });
    watcher.observe(sheet);
    return () => watcher.disconnect();
  });
</script>

{#if travels?.error && !travels.ready}
  <Notice level={1} urgent title="There is no map" text={travels.error} action="To the Coffee House" onaction={() => router.go(to.house(name))} />
{:else}
  <div class="map">
    <div class="head">
      <div class="title">
        <WorldChoice {name} />
        <h1 use:heading={name}>{world?.title ?? 'Map'}</h1>
        <p class="soft">{travels && travels.moves > 0 ? `The map. ${plural(travels.moves, 'move')} since you came in` : 'The map: who is where, and who is on the way'}</p>
      </div>
      <div class="controls">
        <a class="button" href={to.house(name)}><Coffee size={18} aria-hidden="true" /> Coffee House</a>
        {#if places.length > 0}
          <button type="button" class="button" class:primary={nobody} onclick={begin}><Footprints size={18} aria-hidden="true" /> {nobody ? 'Set out' : 'Begin anew'}</button>
        {/if}
        {#if world?.mayOperate}
          <PauseButton {world} onworld={(changed) => (world = changed)} onfailure={(text) => (failure = text)} />
          <Pace {world} what="move" onfailure={(text) => (failure = text)} />
        {/if}
      </div>
      <p class="failure" role="alert">{failure ?? ''}</p>
    </div>

    <section class="chart" aria-label="The map">
      <div class="paper" bind:this={sheet}>
        {#if travels?.ready && places.length === 0}
          <Notice title="This world has no places" text="Its characters all sit in one room: the Coffee House." action="To the Coffee House" onaction={() => router.go(to.house(name))} />
        {:else if geography && travels}
          <Ground {geography} sheet={size} />
          <ul class="places">
            {#each places as place (place.slug)}
              {@const site = sites.get(place.slug)}
              {#if site}
                <li style:transform="translate({site.x}px, {site.y}px)">
                  <PlaceMark
                    world={name}
                    {place}
                    here={travels.at.get(place.slug) ?? []}
                    {side}
                    {facesMax}
                    {width}
                    scene={told.get(place.slug) ?? null}
                    onwho={(who) => (opened = who)}
                  />
                </li>
              {/if}
            {/each}
          </ul>
          {#each travels.walks as walk (walk.id)}
            {@const from = sites.get(walk.from)}
            {@const goal = sites.get(walk.to)}
            {#if from && goal}
              <Walk {walk} {from} to={goal} {side} onend={() => travels?.ended(walk.id)} />
            {/if}
          {/each}
        {/if}
      </div>
      {#if travels && travels.places.length > places.length}
        <p class="soft more">and {travels.places.length - places.length} more places</p>
      {/if}
    </section>

    <aside class="beside" aria-label="What happens">
      {#if travels}<OwlPost scenes={travels.scenes} ready={travels.ready} onwho={(who) => (opened = who)} />{/if}
    </aside>
  </div>
{/if}

{#if opened}
  {@const who = opened}
  {#await import('../parts/map/JourneySheet.svelte') then { default: JourneySheet }}
    {#key who}<JourneySheet world={name} name={who} onclose={() => (opened = null)} />{/key}
  {/await}
{/if}

<style>
  .map {
    --map-land: light-dark(#f3ecd8, #1d2b22);
    --map-ink: light-dark(#3b3222, #e6dcc2);
    --map-road: light-dark(#8d6a2b, #b98f45);
    --map-water: light-dark(#a9c9c0, #123a39);
    --map-wall: light-dark(#fffaf0, #2b3c31);
    --map-roof: light-dark(#c4645b, #8b3d3b);
    --map-leaf: light-dark(#7fae84, #4c7c58);
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr) clamp(19rem, 25vw, 32rem);
    grid-template-areas: 'head beside' 'sheet beside';
    height: var(--free);
    min-height: 34rem;
  }
  .head {
    grid-area: head;
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    justify-content: space-between;
    gap: var(--s3) var(--s5);
    padding: var(--s4) clamp(var(--s3), 2vw, var(--s6));
  }
  h1 {
    font-size: var(--text-xxl);
    font-weight: 400;
    letter-spacing: -0.015em;
    min-height: 1.15em;
  }
  .controls {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  .failure {
    flex-basis: 100%;
    color: var(--velvet);
  }
  .failure:empty {
    display: none;
  }
  .chart {
    grid-area: sheet;
    position: relative;
    min-height: 0;
    background: light-dark(#cfe0da, #0c2424);
    border-top: 1px solid var(--line);
    contain: strict;
  }
  .paper {
    position: absolute;
    inset: 0;
    overflow: hidden;
  }
  .places {
    list-style: none;
    margin: 0;
    padding: 0;
  }
  .places li {
    position: absolute;
    left: 0;
    top: 0;
    width: 0;
    height: 0;
  }
  .places li > :global(.place) {
    position: absolute;
    translate: -50% -2.75rem;
  }
  .more {
    position: absolute;
    left: var(--s4);
    bottom: var(--s3);
    font-size: var(--text-xs);
  }
  .beside {
    grid-area: beside;
    min-height: 0;
    background: var(--panel);
    border-left: 1px solid var(--line);
  }
  @media (max-width: 60rem) {
    .map {
      grid-template: auto minmax(36rem, 78svh) auto / minmax(0, 1fr);
      grid-template-areas: 'head' 'sheet' 'beside';
      height: auto;
    }
    .beside {
      height: 30rem;
      border-left: 0;
      border-top: 1px solid var(--line);
    }
  }
  @media (max-width: 46rem) {
    .map {
      grid-template-rows: auto 48rem auto;
    }
  }
</style>
