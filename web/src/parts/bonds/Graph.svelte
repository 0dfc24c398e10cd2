<script lang="ts">
  import { strongest, type BondGraph, type Edge } from '../../lib/bonds/graph';
  import { bowOf, NODE_PX, placesOf } from '../../lib/bonds/layout';
  import { plural } from '../../lib/format';
  import Face from '../Face.svelte';
  import Thread from './Thread.svelte';

  interface Props {
    graph: BondGraph;
    /** The edges to show, most lines first. */
    edges: readonly Edge[];
    /**
     * The largest line count of any edge in any period, so that thickness is comparable across
     * periods.
     */
    linesMax: number;
    /** Show only this character's bonds. */
    chosen: string | null;
    onchoose: (name: string | null) => void;
  }
  let { graph, edges, linesMax, chosen, onchoose }: Props = $props();

  const NAMES_MAX = 42;
  const EDGES_PER_NAME = 3;
  const [WIDTH_PX_MIN, WIDTH_PX_MAX] = [1.5, 8];
  /** The area per name, which leaves room for the threads. */
  const ROOM_PER_NAME = 1.9 * NODE_PX * NODE_PX;
  const TONES = [['warm', 0.5], ['even', 0], ['cool', -0.5]] as const;

  let w = $state(0);
  let h = $state(0);

  const namesMax = $derived(Math.min(NAMES_MAX, Math.max(4, Math.floor((w * h) / ROOM_PER_NAME))));
  const drawn = $derived(strongest(edges, namesMax, namesMax * EDGES_PER_NAME));
  // If the whole cast fits, the layout stays the same when the period changes.
  const names = $derived(graph.characters.length <= namesMax ? graph.characters.map(({ name }) => name).sort() : drawn.names);
  const pulling = $derived(graph.characters.length <= namesMax ? graph.bonds : drawn.edges);
  const places = $derived(w > 0 ? placesOf(names, pulling, { w, h }) : null);
</script>

<figure>
  <div class="sheet-of-bonds" bind:clientWidth={w} bind:clientHeight={h}>
    {#if places}
      <svg width={w} height={h} role="img" aria-label="A graph of who speaks to whom. The table contains the same data.">
        {#each drawn.edges.toReversed() as { from, to, lines, warmth, tone } (`${from}\n${to}`)}
          {const [start, end] = $derived([places.get(from), places.get(to)])}
          {#if start && end}
            <Thread
              {...bowOf(start, end)}
              {warmth}
              {tone}
              widthPx={WIDTH_PX_MIN + (WIDTH_PX_MAX - WIDTH_PX_MIN) * (lines / linesMax)}
              title="{from} to {to}: {plural(lines, 'line')}, {tone}"
            />
          {/if}
        {/each}
      </svg>
      {#each places as [name, { x, y }] (name)}
        <button
          type="button"
          class={['node', { silent: !drawn.names.includes(name) }]}
          style:translate="{x}px {y}px"
          title={name}
          aria-pressed={name === chosen}
          onclick={() => onchoose(name === chosen ? null : name)}
        >
          <Face {name} size="44px" /><span class="name two-lines">{name}</span>
        </button>
      {/each}
    {/if}
  </div>
  <figcaption class="soft">
    {#each TONES as [tone, warmth] (tone)}
      <span class="key"><svg width="56" height="14" aria-hidden="true"><Thread path="M2 7H48" arrow="translate(48 7)" widthPx={3} {warmth} {tone} /></svg>{tone}</span>
    {/each}
    <span>A thicker arrow means more lines.</span>
    {#if drawn.edges.length < edges.length}<span>Showing the strongest {drawn.edges.length} of {plural(edges.length, 'bond')}.</span>{/if}
  </figcaption>
</figure>

<style>
  figure {
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  .sheet-of-bonds {
    position: relative;
    height: clamp(26rem, var(--free) - 18rem, 52rem);
    margin: var(--s2) var(--s1) var(--s3);
    contain: size layout;
  }
  .node {
    position: absolute;
    top: -22px;
    left: -42px;
    display: grid;
    justify-items: center;
    gap: 2px;
    width: 84px;
    border-radius: var(--round-m);
  }
  .node > :global(.face) {
    box-shadow: 0 0 0 3px var(--panel);
  }
  .node:hover > :global(.face),
  .node[aria-pressed='true'] > :global(.face) {
    box-shadow: 0 0 0 3px var(--brass);
  }
  .silent > :global(.face) {
    opacity: 0.45;
  }
  .name {
    max-width: 100%;
    padding-inline: 3px;
    border-radius: var(--round-s);
    background: var(--panel);
    font-size: 13px;
    line-height: 1.1;
  }
  figcaption {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s1) var(--s4);
    padding: var(--s2) var(--s3);
    border-top: 1px solid var(--line);
    font-size: var(--text-xs);
  }
  .key {
    display: flex;
    align-items: center;
    gap: var(--s1);
  }
</style>
