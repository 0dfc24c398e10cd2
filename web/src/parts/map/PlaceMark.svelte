<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import { plural } from '../../lib/format';
  import { landmarkOf } from '../../lib/map/landmarks';
  import type { Place } from '../../lib/map/places';
  import type { Guest } from '../../lib/map/travels.svelte';
  import type { JoinTarget } from '../../lib/talks/target';
  import JoinIn from '../talks/JoinIn.svelte';
  import Speaks from '../world/Speaks.svelte';
  import Landmark from './Landmark.svelte';
  import NamedFace from './NamedFace.svelte';

  interface Props {
    world: string;
    place: Place;
    target: JoinTarget;
    here: readonly Guest[];
    /** Side of a face, in pixels. */
    side: number;
    /** The most faces that are drawn. The rest are shown as a count. */
    facesMax: number;
    /** Width that faces may take, in pixels. */
    width: number;
    /** Width of its drawing, in pixels. */
    mark: number;
    /** Its scene is being read. */
    isTold: boolean;
  }
  let { world, place, target, here, side, facesMax, width, mark, isTold }: Props = $props();

  /** A narrower place has no room for the Join in button, which the column also offers. */
  const JOINED_FROM_PX = 170;
  const shown = $derived(here.slice(0, here.length > facesMax ? facesMax - 1 : facesMax));
  const waiting = $derived(place.waiting ?? 0);
  const others = $derived(here.length - shown.length);

  /**
   * Each place is a single tab stop, since a map has dozens of faces. The arrow keys move between
   * its faces.
   */
  function step(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
    const item = event.currentTarget.parentElement;
    if (event.altKey || (event.key !== 'ArrowRight' && event.key !== 'ArrowLeft')) return;
    event.preventDefault();
    (event.key === 'ArrowRight' ? item?.nextElementSibling : item?.previousElementSibling)?.querySelector('a')?.focus();
  }
</script>

<div class={['place', { down: !place.up }]} style:--width="{width}px" style:--mark="{mark}px">
  <span class="drawing"><Landmark kind={landmarkOf(place.place, place.about)} />{#if isTold}<Speaks />{/if}</span>
  <h2 class={['two-lines', { told: isTold }]} title={place.about}>{place.place}</h2>
  {#if width >= JOINED_FROM_PX && place.up && here.some(({ outside }) => !outside)}
    <JoinIn {world} {target} where="at {place.place}" look="tiny" />
  {/if}
  {#if !place.up}
    <p class="shut">Closed{waiting > 0 ? `, ${plural(waiting, 'message')} waiting` : ''}</p>
  {:else if waiting > 1}
    <p class="waits">{plural(waiting, 'message')} waiting</p>
  {/if}
  {#if here.length > 0}
    <ul class="here" aria-label="At {place.place}">
      {#each shown as { name, outside }, index (name)}
        <li class={{ outside }}>
          <a tabindex={index === 0 ? 0 : -1} href={casts.page(world, name)} aria-label="{name}, {outside ? 'before' : 'at'} {place.place}" onkeydown={step}>
            <NamedFace {name} {side} note={outside ? 'not let in yet' : undefined} />
          </a>
        </li>
      {/each}
      {#if others > 0}<li class="others">+{others}</li>{/if}
    </ul>
  {/if}
</div>

<style>
  .place {
    position: relative;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    justify-items: center;
    width: var(--width);
  }
  .drawing {
    position: relative;
    display: grid;
  }
  .drawing > :global(.bubble) {
    inset: 0 72% auto auto;
    scale: -1 1;
  }
  h2 {
    width: max-content;
    max-width: calc(var(--width) * 1.22);
    background: var(--map-land);
    border-radius: var(--round-s);
    padding-inline: var(--s1);
    font-size: clamp(0.75rem, calc(var(--width) * 0.075), 1.375rem);
    line-height: 1.15;
    text-align: center;
    color: var(--map-ink);
  }
  h2.told {
    background: var(--action);
    color: var(--action-ink);
  }
  /* Placed beside the drawing, so that it doesn't move as characters come and go. */
  .place > :global(.join) {
    position: absolute;
    top: var(--s2);
    left: min(50% + var(--mark) * 0.4, 100% - 3.5rem);
  }
  .here {
    z-index: 1;
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: 2px;
    margin-top: var(--s1);
    max-width: 100%;
  }
  /* A visible name tag is drawn above travellers too. */
  .here:hover,
  .here:focus-within {
    z-index: 3;
  }
  .here a {
    display: block;
    border-radius: 50%;
    box-shadow: 0 0 0 1.5px var(--map-land);
  }
  .here a:hover {
    box-shadow: 0 0 0 2.5px var(--brass-bright);
  }
  .outside :global(.face) {
    opacity: 0.5;
  }
  .outside a {
    box-shadow: 0 0 0 1.5px var(--map-ink);
  }
  .others {
    align-self: center;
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
</style>
