<script lang="ts">
  import { untrack } from 'svelte';
  import uPlot from 'uplot';
  import 'uplot/dist/uPlot.min.css';
  import { theme } from '../../lib/theme.svelte';

  interface Line {
    name: string;
    /** One every `everySeconds`, oldest first. */
    values: readonly number[];
  }
  let { lines, everySeconds = 2, points = 150 }: { lines: readonly Line[]; everySeconds?: number; points?: number } = $props();

  const HEIGHT = 170;
  /** Colours of the design, in the order of the lines. */
  const COLOURS = ['--brass', '--porcelain'];
  let box: HTMLElement | undefined = $state();
  let plot: uPlot | null = null;

  /** Pads the values on the left, so that the newest one is always at the right end. */
  function data(): uPlot.AlignedData {
    const x = Array.from({ length: points }, (_, i) => (i + 1 - points) * everySeconds);
    const columns = lines.map(({ values }) => [
      ...new Array<null>(Math.max(0, points - values.length)).fill(null),
      ...values.slice(-points),
    ]);
    return [x, ...columns];
  }

  const before = (seconds: number): string => (seconds === 0 ? 'now' : `${-seconds / 60} min ago`);

  $effect(() => {
    if (!box) return;
    void theme.scheme;
    const style = getComputedStyle(box);
    const colour = (name: string): string => {
      const probe = document.createElement('i');
      probe.style.color = `var(${name})`;
      box?.append(probe);
      const found = getComputedStyle(probe).color;
      probe.remove();
      return found;
    };
    const axis = { stroke: colour('--ink-soft'), font: `12px ${style.fontFamily}`, ticks: { show: false } };
    const grid = { stroke: colour('--line'), width: 1 };
    const names = untrack(() => lines.map(({ name }) => name));
    plot = new uPlot(
      {
        width: box.clientWidth,
        height: HEIGHT,
        cursor: { show: false },
        select: { show: false, left: 0, top: 0, width: 0, height: 0 },
        legend: { show: false },
        scales: { x: { time: false }, y: { range: (_, __, max) => [0, Math.max(4, max * 1.1)] } },
        axes: [
          { ...axis, grid: { show: false }, splits: () => [-240, -120, 0], values: (_, splits) => splits.map(before) },
          { ...axis, grid, size: 44 },
        ],
        series: [{}, ...names.map((label, i) => ({ label, stroke: colour(COLOURS[i % COLOURS.length] ?? ''), width: 1.75, points: { show: false } }))],
      },
      [[], ...names.map(() => [])],
      box,
    );
    plot.setData(untrack(data));
    const watcher = new ResizeObserver(() => box && plot?.setSize({ width: box.clientWidth, height: HEIGHT }));
    watcher.observe(box);
    return () => {
      watcher.disconnect();
      plot?.destroy();
      plot = null;
    };
  });
  $effect(() => {
    void lines;
    plot?.setData(data());
  });
</script>

{#if lines.length > 1}
  <ul class="legend">
    {#each lines as { name }, i (name)}<li class="soft"><i class="c{i}" aria-hidden="true"></i>{name}</li>{/each}
  </ul>
{/if}
<div class="chart" bind:this={box} role="img" aria-label={lines.map(({ name, values }) => `${name}: now ${values.at(-1) ?? 0}, at most ${Math.max(0, ...values)}`).join('; ')}></div>

<style>
  .chart {
    height: 170px;
  }
  .legend {
    display: flex;
    gap: var(--s4);
    font-size: var(--text-s);
  }
  i {
    display: inline-block;
    width: 1rem;
    height: 3px;
    margin-right: var(--s2);
    vertical-align: middle;
    background: var(--brass);
  }
  .c1 {
    background: var(--porcelain);
  }
</style>
