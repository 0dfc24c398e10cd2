<script lang="ts">
  import { edgesOf, periodsOf, type BondGraph } from '../../lib/bonds/graph';
  import BondTable from './BondTable.svelte';
  import Graph from './Graph.svelte';

  interface Props {
    graph: BondGraph;
    /** Show only this character's bonds. */
    chosen: string | null;
    onchoose: (name: string | null) => void;
  }
  let { graph, chosen, onchoose }: Props = $props();

  const day = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeZone: 'UTC' });
  const hour = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short', timeZone: 'UTC' });

  const periods = $derived(periodsOf(graph));
  let at = $derived(periods.length - 1);
  const start = $derived(periods[at] ?? null);
  const edges = $derived(edgesOf(graph, start).filter(({ from, to }) => chosen === null || from === chosen || to === chosen));
  const linesMax = $derived(
    graph.bonds.flatMap((bond) => (periods.length > 0 ? bond.periods : [bond]).map(({ lines }) => lines)).reduce((most, lines) => Math.max(most, lines), 1),
  );

  function nameOf(start: string): string {
    if (graph.every === 'hour') return `The hour from ${hour.format(new Date(start))} UTC`;
    return `${graph.every === 'week' ? 'The week from ' : ''}${day.format(new Date(start))} (UTC)`;
  }
</script>

<div class="over-time">
  <div class="drawing">
    {#if start !== null}
      <div class="time">
        <input type="range" min="0" max={periods.length - 1} aria-label="Period" aria-valuetext={nameOf(start)} disabled={periods.length === 1} bind:value={at} />
        <p class="figure">{nameOf(start)} <span class="soft">· {at + 1} of {periods.length}</span></p>
      </div>
    {/if}
    <Graph {graph} {edges} {linesMax} {chosen} {onchoose} />
  </div>
  <BondTable {edges} />
</div>

<style>
  .over-time {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 26rem);
    align-items: start;
    gap: var(--s5);
  }
  .time {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 var(--s4);
    margin-bottom: var(--s2);
    font-size: var(--text-s);
  }
  .time p {
    flex: 0 1 21rem;
  }
  input {
    flex: 1 1 14rem;
    min-height: 2rem;
    accent-color: var(--action);
  }
  @media (max-width: 68rem) {
    .over-time {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
