<script lang="ts">
  import type { Size } from '../../lib/geometry';
  import { mapOf, routeOf } from '../../lib/map/geography';
  import type { Travels } from '../../lib/map/travels.svelte';
  import { sized } from '../../lib/size';
  import Ground from './Ground.svelte';
  import PlaceMark from './PlaceMark.svelte';
  import Walk from './Walk.svelte';

  interface Props {
    world: string;
    travels: Travels;
    hasFaces: boolean;
    /** The place whose scene is being read. */
    told: string | null;
    /** How long a move is on its way. */
    paceMs: number;
  }
  let { world, travels, hasFaces, told, paceMs }: Props = $props();

  /** The most places drawn; with more, the map would be nothing but names. */
  const PLACES_MAX = 40;
  /** A smaller face can't be tapped. */
  const SIDE_MIN = 24;

  let size = $state.raw<Size>({ w: 0, h: 0 });

  const places = $derived(travels.places.slice(0, PLACES_MAX));
  // These are texts, so that the map is not drawn again whenever the same places are fetched.
  const slugs = $derived(places.map(({ slug }) => slug).join('\n'));
  const vias = $derived(JSON.stringify(places.flatMap(({ slug, via }) => (via ? [[slug, via]] : []))));
  const passages = $derived(new Map(JSON.parse(vias) as [string, string][]));
  const geography = $derived(size.w > 0 && slugs !== '' ? mapOf(slugs.split('\n'), size, passages) : null);
  const sites = $derived(new Map(geography?.sites.map((site) => [site.slug, site])));
  // The space available to each place.
  const cell = $derived(geography?.cell ?? { w: 0, h: 0 });
  const side = $derived(Math.round(Math.min(54, Math.max(SIDE_MIN, Math.min(cell.w, cell.h) * 0.155))));
  const width = $derived(Math.round(cell.w * 0.8));
  const mark = $derived(Math.round(Math.min(136, cell.h * 0.34, cell.w * 0.4)));
  const facesMax = $derived(Math.max(2, Math.floor(width / (side + 2)) * (cell.h > 170 ? 2 : 1)));
</script>

<section class="chart" aria-label="The map" {@attach sized((measured) => (size = measured))}>
  {#if geography}
    <Ground {geography} sheet={size} />
    <ul class="places">
      {#each places as place (place.slug)}
        {const site = $derived(sites.get(place.slug))}
        {#if site}
          <li style:left="{site.x - width / 2}px" style:top="{site.y - mark * 0.7}px">
            <PlaceMark {world} {place} target={travels.joinTarget(place.slug)} here={(hasFaces && travels.at.get(place.slug)) || []} {side} {mark} {facesMax} {width} isTold={told === place.slug} />
          </li>
        {/if}
      {/each}
    </ul>
    {#each travels.walks as walk (walk.id)}
      {const goal = $derived(places.find(({ slug }) => slug === walk.to)?.place ?? walk.to)}
      <Walk {walk} {goal} route={routeOf(geography, walk.from, walk.to)} {side} {paceMs} onend={() => travels.ended(walk.id)} />
    {/each}
  {/if}
  {#if travels.places.length > places.length}<p class="soft more">and {travels.places.length - places.length} more places</p>{/if}
</section>

<style>
  .chart {
    --map-land: light-dark(#f3ecd8, #1d2b22);
    --map-ink: light-dark(#3b3222, #e6dcc2);
    --map-road: light-dark(#8d6a2b, #b98f45);
    --map-water: light-dark(#a9c9c0, #123a39);
    --map-wall: light-dark(#fffaf0, #2b3c31);
    --map-roof: light-dark(#c4645b, #8b3d3b);
    --map-leaf: light-dark(#7fae84, #4c7c58);
    position: relative;
    background: light-dark(#cfe0da, #0c2424);
    contain: strict;
  }
  /*
   * Avoids `transform`, which would give each place its own stacking context, so that a neighbour's
   * building could cover its faces.
   */
  .places > li {
    position: absolute;
  }
  .more {
    position: absolute;
    left: var(--s4);
    bottom: var(--s3);
    font-size: var(--text-xs);
  }
</style>
