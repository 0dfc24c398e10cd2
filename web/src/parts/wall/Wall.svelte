<script lang="ts">
  import type { Character } from '../../lib/api/client';
  import { plural } from '../../lib/format';
  import type { Size } from '../../lib/geometry';
  import { to } from '../../lib/route';
  import { sized } from '../../lib/size';
  import Face from '../Face.svelte';
  import Speaks from '../world/Speaks.svelte';

  /** `speaker`: the name of the character whose line is being read. */
  let { world, cast, speaker }: { world: string; cast: readonly Character[]; speaker: string | null } = $props();

  /** The height-to-width ratio of a portrait with its name, and the smallest width at which it is recognisable. */
  const TALL = 1.3;
  const WIDTH_MIN = 84;
  const WIDTH_MAX = 300;

  let size = $state.raw<Size>({ w: 0, h: 0 });

  /** The largest width at which this many portraits fit, and the number of columns. */
  function hang(count: number): { columns: number; width: number } {
    const ways = Array.from({ length: count }, (_, at) => {
      const columns = at + 1;
      return { columns, width: Math.min(WIDTH_MAX, size.w / columns, size.h / Math.ceil(count / columns) / TALL) };
    });
    return ways.reduce((best, way) => (way.width > best.width ? way : best), { columns: 1, width: 0 });
  }

  const most = $derived(Math.min(24, Math.max(1, Math.floor(size.w / WIDTH_MIN) * Math.floor(size.h / WIDTH_MIN / TALL))));
  const shown = $derived(size.w > 0 ? cast.slice(0, most) : []);
  const { columns, width } = $derived(hang(shown.length));
</script>

<section class="wall" aria-label="Portraits">
  <div class="room" {@attach sized((measured) => (size = measured))}>
    <ul class="cast" style:--width="{Math.floor(width)}px" style:--columns={columns}>
      {#each shown as { slug, name } (slug)}
        <li>
          <a class="person" href={to.character(world, slug)}>
            <span class={['frame', { speaks: name === speaker }]}>
              <Face {name} size="calc(var(--width) * 0.62)" />
              {#if name === speaker}<Speaks />{/if}
            </span>
            <span class="name">{name}</span>
          </a>
        </li>
      {/each}
    </ul>
  </div>
  <p class="panelling">
    {#if cast.length > shown.length && size.w > 0}<a href={to.people(world)}>and {plural(cast.length - shown.length, 'other')}</a>{/if}
  </p>
</section>

<style>
  .wall {
    display: grid;
    grid-template: minmax(0, 1fr) auto / minmax(0, 1fr);
    contain: strict;
    background: repeating-linear-gradient(90deg, transparent 0 2rem, light-dark(#ffffff40, #ffffff06) 2rem 4rem), var(--ground);
  }
  .room {
    position: relative;
    margin: var(--s2) var(--s3);
  }
  .cast {
    position: absolute;
    inset: 0;
    display: grid;
    grid-template-columns: repeat(var(--columns), var(--width));
    place-content: space-evenly;
  }
  .person {
    display: grid;
    justify-items: center;
    gap: calc(var(--width) * 0.04);
    text-decoration: none;
  }
  .frame {
    position: relative;
    padding: calc(var(--width) * 0.13) calc(var(--width) * 0.06);
    background: var(--wall-high);
    border: calc(var(--width) * 0.035) solid light-dark(#b98524, #8a6a2c);
    box-shadow: var(--shadow);
  }
  li:nth-child(4n + 2) .frame,
  li:nth-child(4n + 3) .frame {
    border-radius: 50%;
  }
  .person:hover .frame,
  .speaks {
    border-color: var(--brass);
  }
  .name {
    max-width: 96%;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    font-size: clamp(0.75rem, var(--width) * 0.08, 1.25rem);
    font-weight: 500;
  }
  .panelling {
    min-height: 1.25rem;
    padding-inline: var(--gutter);
    background: light-dark(#dcc3a0, #2a1c14);
    border-top: 3px solid light-dark(#a9844f, #4d3822);
    font-size: var(--text-s);
    line-height: 1.75rem;
    text-align: right;
  }
</style>
