<script lang="ts">
  import uPlot from 'uplot';
  import 'uplot/dist/uPlot.min.css';
  import { theme } from '../lib/theme.svelte';

  let { values, label }: { values: readonly number[]; label: string } = $props();

  /** Five minutes, at one sample every two seconds. */
  const POINTS = 150;
  const WIDTH = 176;
  const HEIGHT = 32;
  let box: HTMLElement | undefined = $state();
  let plot: uPlot | null = null;

  /** Pads the values on the left, so that the newest one is always at the right end. */
  function data(): uPlot.AlignedData {
    const x = Array.from({ length: POINTS }, (_, i) => i);
    const gap = new Array<null>(Math.max(0, POINTS - values.length)).fill(null);
    return [x, [...gap, ...values.slice(-POINTS)]];
  }

  $effect(() => {
    if (!box) return;
    void theme.scheme;
    const { color } = getComputedStyle(box);
    plot = new uPlot(
      {
        width: WIDTH,
        height: HEIGHT,
        cursor: { show: false },
        select: { show: false, left: 0, top: 0, width: 0, height: 0 },
        legend: { show: false },
        axes: [{ show: false }, { show: false }],
        padding: [3, 0, 3, 0],
        scales: { x: { time: false }, y: { range: (_, __, max) => [0, Math.max(4, max)] } },
        series: [{}, { stroke: color, width: 1.5, fill: `${color.replace(')', ' / 0.18)').replaceAll(',', ' ')}`, points: { show: false } }],
      },
      [[], []],
      box,
    );
    plot.setData(data());
    return () => {
      plot?.destroy();
      plot = null;
    };
  });
  $effect(() => {
    void values;
    plot?.setData(data());
  });
</script>

<div class="spark" bind:this={box} role="img" aria-label={label}></div>

<style>
  .spark {
    width: 176px;
    height: 32px;
    color: var(--brass);
    border-bottom: 1px solid var(--line);
  }
</style>
