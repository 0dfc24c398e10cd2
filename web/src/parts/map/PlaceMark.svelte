<script lang="ts">
  import { plural } from '../../lib/format';
  import { landmarkOf } from '../../lib/map/landmarks';
  import type { Place } from '../../lib/map/places';
  import type { Guest } from '../../lib/map/travels.svelte';
  import Face from '../Face.svelte';
  import JoinIn from '../talks/JoinIn.svelte';
  import Landmark from './Landmark.svelte';

  interface Props {
    world: string;
    place: Place;
    here: readonly Guest[];
    /** Side of a face, in pixels. */
    side: number;
    /** Faces that are drawn; the others are counted. */
    facesMax: number;
    /** Width that faces may take, in pixels. */
    width: number;
    /** What has just happened here. */
    scene: string | null;
    onwho: (name: string) => void;
  }
  let { world, place, here, side, facesMax, width, scene, onwho }: Props = $props();

  const shown = $derived(here.slice(0, facesMax));
  const waiting = $derived(place.waiting ?? 0);
  const others = $derived(here.length - shown.length);
</script>

<div class="place" class:down={!place.up} style:--width="{width}px" style:--side="{side}px">
  {#if scene}{#key scene}<p class="scene speech" aria-hidden="true">{scene}</p>{/key}{/if}
  <Landmark kind={landmarkOf(place.place, place.about)} />
  <h2 title={place.about}>{place.place}</h2>
  {#if place.up && here.some(({ outside }) => !outside)}
    <JoinIn {world} target={{ world, place: place.slug }} where="at {place.place}" look="tiny" />
  {/if}
  {#if !place.up}
    <p class="shut">Closed{waiting > 0 ? `, ${plural(waiting, 'message')} waiting` : ''}</p>
  {:else if waiting > 1}
    <p class="waits">{plural(waiting, 'message')} waiting</p>
  {/if}
  {#if here.length > 0}
    <ul class="here" aria-label="At {place.place}">
      {#each shown as { name, outside } (name)}
        <li class:outside>
          <button type="button" onclick={() => onwho(name)} aria-label="{name}, {outside ? 'before' : 'at'} {place.place}: their journey" title={outside ? `${name}, not let in yet` : name}>
            <Face {name} size="var(--side)" />
          </button>
        </li>
      {/each}
      {#if others > 0}<li class="others">and {others} more</li>{/if}
    </ul>
  {/if}
</div>

<style>
  .place {
    position: relative;
    display: grid;
    justify-items: center;
    width: var(--width);
    --mark: clamp(4.25rem, calc(var(--width) * 0.32), 8.5rem);
  }
  h2 {
    max-width: 100%;
    padding-inline: var(--s1);
    font-size: clamp(1rem, calc(var(--width) * 0.075), 1.375rem);
    line-height: 1.15;
    text-align: center;
    color: var(--map-ink);
    text-shadow:
      0 0 3px var(--map-land),
      0 0 6px var(--map-land);
  }
  /* Beside the drawing, where it stays whoever comes and goes. */
  .place > :global(.join) {
    position: absolute;
    top: var(--s2);
    left: min(50% + var(--mark) * 0.4, 100% - 3.5rem);
  }
  .here {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: 2px;
    margin-top: var(--s1);
    max-width: 100%;
  }
  .here button {
    display: block;
    border-radius: 50%;
    box-shadow: 0 0 0 1.5px var(--map-land);
  }
  .here button:hover {
    box-shadow: 0 0 0 2.5px var(--brass-bright);
  }
  .outside button {
    opacity: 0.5;
    box-shadow: 0 0 0 1.5px var(--map-ink);
  }
  .others {
    align-self: center;
    padding-inline: var(--s1);
    font-size: var(--text-xs);
    color: var(--map-ink);
  }
  .shut,
  .waits {
    font-size: var(--text-xs);
    line-height: 1.3;
  }
  .shut {
    padding: 1px var(--s2);
    border-radius: var(--round-s);
    background: var(--velvet-soft);
    color: var(--velvet);
    font-weight: 500;
  }
  .waits {
    color: var(--map-ink);
  }
  .down :global(svg) {
    opacity: 0.45;
  }
  .scene {
    position: absolute;
    z-index: 2;
    bottom: calc(100% - 0.75rem);
    width: max-content;
    max-width: min(14rem, var(--width));
    padding: var(--s1) var(--s3) var(--s2);
    border-radius: var(--round-m);
    background: var(--paper);
    color: var(--paper-ink);
    box-shadow: var(--shadow);
    font-size: var(--text-s);
    line-height: 1.25;
    pointer-events: none;
    animation: told 6s var(--ease) both;
  }
  @keyframes told {
    0% {
      opacity: 0;
      transform: translateY(4px);
    }
    5%,
    85% {
      opacity: 1;
      transform: none;
    }
    100% {
      opacity: 0;
      visibility: hidden;
    }
  }
</style>
