<script lang="ts">
  import { untrack } from 'svelte';
  import type { Character, World } from '../../lib/api/client';
  import { casts } from '../../lib/casts.svelte';
  import { plural } from '../../lib/format';
  import type { Size } from '../../lib/geometry';
  import { to } from '../../lib/route';
  import { sized } from '../../lib/size';
  import { streetOf } from '../../lib/street/houses';
  import { theme } from '../../lib/theme.svelte';
  import type { LiveWorld } from '../../lib/world/world.svelte';
  import Face from '../Face.svelte';
  import Speaks from '../world/Speaks.svelte';
  import Posters from './Posters.svelte';

  let { world, live, cast }: { world: World; live: LiveWorld; cast: readonly Character[] } = $props();

  const RESIDENTS_MAX = 1_200;
  /** Smaller windows can't be tapped, and show no face. */
  const FACE_FROM = 24;
  const FACES_MAX = 80;
  /** A window stays lit for two of these intervals after its resident speaks. */
  const LIGHT_EVERY_MS = 1_000;
  /** No event reports departures. */
  const CENSUS_EVERY_MS = 15_000;

  let size = $state.raw<Size | null>(null);
  let lit = $state.raw<ReadonlySet<string>>(new Set());

  const residents = $derived(cast.slice(0, RESIDENTS_MAX));
  const count = $derived(residents.length);
  const street = $derived(size && casts.of(world.name) ? streetOf(count, size) : null);
  const hasFaces = $derived(street !== null && street.side >= FACE_FROM && count <= FACES_MAX);
  const line = $derived(live.reader.current);
  const places = $derived(new Map(residents.map(({ name }, at) => [name, street?.windows[at]])));
  const read = $derived(line ? [...new Set([line.from, ...line.to.slice(0, 3)])] : []);

  /**
   * Draws many windows as one SVG path, so that a large cast is no slower to render than a small
   * one.
   */
  const pathOf = (windows: Iterable<{ x: number; y: number } | undefined>): string =>
    [...windows].map((at) => (at && street ? `M${at.x.toFixed(0)} ${at.y.toFixed(0)}h${street.side}v${street.side}h-${street.side}z` : '')).join('');

  $effect(() => {
    if (theme.calm) return;
    let [before, now] = [new Set<string>(), new Set<string>()];
    const stop = live.onMessages((messages) => {
      for (const { from } of messages) now.add(from);
    });
    const timer = setInterval(() => {
      lit = before.size + now.size > count / 2 && !hasFaces ? now : new Set([...before, ...now]);
      [before, now] = [now, new Set()];
    }, LIGHT_EVERY_MS);
    return () => {
      stop();
      clearInterval(timer);
    };
  });
  $effect(() => {
    const name = untrack(() => world.name);
    const timer = setInterval(() => document.hidden || casts.refresh(name), CENSUS_EVERY_MS);
    return () => clearInterval(timer);
  });
</script>

<section class="street" aria-label="The street">
  <a class="census" href={to.people(world.name)}>{street ? `${plural(cast.length, 'resident')}; a window is lit while they talk` : 'Who lives here'}</a>
  <div class="houses" {@attach sized((measured) => (size = measured))} style:--side="{street?.side ?? 0}px">
    {#if street}
      <svg aria-hidden="true">
        {#each street.houses as { x, y, w, h, roof }, at (at)}
          <rect class="front t{at % 4}" {x} {y} width={w} height={h + 1} />
          <path class="roof" d={at % 2 ? `M${x} ${y}l${roof * 0.6} ${-roof * 0.7}H${x + w - roof * 0.6}L${x + w} ${y}z` : `M${x} ${y}l${w / 2} ${-roof}L${x + w} ${y}z`} />
        {/each}
        <path class="dark" d={pathOf(street.windows)} />
        <path class="lit" d={pathOf([...lit, ...read].map((name) => places.get(name)))} />
      </svg>
      <ul class="residents">
        {#each hasFaces ? [...places.keys()] : read as name (name)}
          {const at = $derived(places.get(name))}
          {#if at}
            <li class={{ read: read.includes(name), close: !hasFaces }} style:transform="translate({at.x}px, {at.y}px)">
              <!-- Keyboard users can reach these characters in the column and under Cast. -->
              <a class="person" tabindex="-1" href={casts.page(world.name, name)} title={name} aria-label={name}>
                <Face {name} size={hasFaces ? 'calc(var(--side) * 0.86)' : '2.25rem'} />
                {#if line?.from === name}<Speaks />{/if}
                {#if street.isNamed && hasFaces}<span class="name">{name}</span>{/if}
              </a>
            </li>
          {/if}
        {/each}
      </ul>
    {/if}
  </div>
  {#if world.mechanics.includes('feed')}<Posters world={world.name} {live} />{/if}
</section>

<style>
  .street {
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
    container-type: size;
    contain: strict;
    background: linear-gradient(var(--ground), light-dark(#eef0e4, #22303a));
  }
  .census {
    justify-self: start;
    padding: var(--s1) var(--gutter);
    font-size: var(--text-xs);
    line-height: 1.5rem;
    color: var(--ink-soft);
  }
  .houses {
    position: relative;
  }
  svg {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    stroke: light-dark(#4a5560, #0a1218);
    stroke-width: 1;
    stroke-linejoin: round;
  }
  .t0 {
    fill: light-dark(#f1e4c8, #3d3a30);
  }
  .t1 {
    fill: light-dark(#e8c9c0, #452f30);
  }
  .t2 {
    fill: light-dark(#d3e0d2, #2b3d35);
  }
  .t3 {
    fill: light-dark(#f5f2ea, #343c47);
  }
  .roof {
    fill: light-dark(#a9574f, #59302f);
  }
  .dark {
    fill: light-dark(#7f93a3, #131d26);
  }
  .lit {
    fill: light-dark(#ffd978, #e9b75a);
  }
  li {
    position: absolute;
    left: 0;
    top: 0;
    display: grid;
    place-content: center;
    width: var(--side);
    height: var(--side);
  }
  .read {
    z-index: 1;
    outline: 3px solid var(--brass);
  }
  .close {
    outline: none;
  }
  .person {
    position: relative;
    display: grid;
    place-content: center;
    min-width: var(--side);
    min-height: var(--side);
  }
  .close .person {
    border-radius: 50%;
    box-shadow: 0 0 0 3px var(--brass);
  }
  .name {
    position: absolute;
    top: calc(100% + 3px);
    left: -14%;
    width: 128%;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    font-size: 12px;
    line-height: 14px;
    text-align: center;
  }
  @container (height < 20rem) {
    .census {
      display: none;
    }
    .street > .houses {
      grid-row: 2;
      margin-top: var(--s2);
    }
  }
</style>
