<script lang="ts">
  import type { Tone } from '../../lib/bonds/graph';

  interface Props {
    path: string;
    /** The position of its arrow, as an SVG transform. */
    arrow: string;
    widthPx: number;
    warmth: number;
    tone: Tone;
    title?: string;
  }
  let { path, arrow, widthPx, warmth, tone, title }: Props = $props();
</script>

<svelte:options namespace="svg" />

<!-- Both pattern and colour show its tone. -->
<g class="thread {tone}" style:--width={widthPx} style:--strength="{Math.round(Math.min(100, 55 + Math.abs(warmth) * 120))}%">
  {#if title}<title>{title}</title>{/if}
  <path class="bow" d={path} />
  <path class="arrow" d="M-3 -4L5 0L-3 4Z" transform="{arrow} scale({0.9 + widthPx * 0.17})" />
</g>

<style>
  .thread {
    --plain: light-dark(#75857a, #7b9487);
    color: var(--plain);
  }
  .bow {
    fill: none;
    stroke: currentColor;
    stroke-width: calc(var(--width) * 1px);
    opacity: 0.8;
  }
  .arrow {
    fill: currentColor;
  }
  .warm {
    color: color-mix(in oklab, light-dark(#c8480f, #ff9a52) var(--strength), var(--plain));
  }
  .even .bow {
    stroke-dasharray: 14 4;
  }
  .cool {
    color: color-mix(in oklab, light-dark(#0d5fc0, #79bfff) var(--strength), var(--plain));
  }
  .cool .bow {
    stroke-linecap: round;
    stroke-dasharray: 0 calc(var(--width) * 1.5px + 2px);
    opacity: 1;
  }
</style>
