<script lang="ts">
  import type { Landmark } from '../../lib/map/landmarks';

  let { kind }: { kind: Landmark } = $props();
</script>

<!-- A line drawing on a 64 by 56 grid. -->
<svg viewBox="0 0 64 56" aria-hidden="true">
  <path class="ground" d="M4 52c10-3 18 1 28-1s18 2 28 0" />
  {#if kind === 'tower'}
    <path class="wall" d="M14 51V24h8v-5h4v5h4V14h12v37Z" />
    <path class="roof" d="m28 15 8-13 8 13ZM12 24l6-9 6 9Z" />
    <path class="line" d="M36 21v5M36 31v4M20 30v5M32 51v-7c0-5 8-5 8 0v7M44 51V32h7v19" />
    <path class="roof" d="m42 32 5.500-8 5.500 8Z" />
  {:else if kind === 'books'}
    <path class="wall" d="M8 51V26h48v25Z" />
    <path class="roof" d="M4 26 32 8l28 18Z" />
    <path class="line" d="M14 31v15M22 31v15M42 31v15M50 31v15M10 46h44M28 51V37h8v14M32 15v5" />
  {:else if kind === 'hut'}
    <path class="wall" d="M14 51V32c0-3 36-3 36 0v19Z" />
    <path class="roof" d="M6 33C14 14 22 9 32 9s18 5 26 24c-17-5-35-5-52 0Z" />
    <path class="line" d="M28 51V40c0-4 8-4 8 0v11M19 38h5v5h-5ZM44 12V4h5v13M46.500 2c2-2 4 0 6-2" />
  {:else if kind === 'glass'}
    <path class="wall" d="M8 51V31c0-26 48-26 48 0v20Z" />
    <path class="line" d="M8 31h48M20 51V16M32 51V11M44 51V16M8 41h48" />
    <path class="leaf" d="M26 51c-1-9-6-9-8-12 6-1 8 3 8 12Zm0-2c1-10 7-11 9-15 2 7-2 11-9 15Z" />
  {:else if kind === 'field'}
    <ellipse class="wall" cx="32" cy="42" rx="28" ry="10" />
    <path class="line" d="M14 40V16M32 50V10M50 40V18M4 42h56" />
    <circle class="hoop" cx="14" cy="11" r="5" />
    <circle class="hoop" cx="32" cy="6" r="5" />
    <circle class="hoop" cx="50" cy="13" r="5" />
  {:else if kind === 'rails'}
    <path class="wall" d="M10 51V24h44v27Z" />
    <path class="roof" d="M4 24c8-14 18-18 28-18s20 4 28 18Z" />
    <path class="line" d="M18 51V36c0-5 9-5 9 0v15M37 51V36c0-5 9-5 9 0v15M2 54h60" />
    <circle class="hoop" cx="32" cy="16" r="4.500" />
    <path class="line" d="M32 13.500V16h2" />
  {:else if kind === 'town'}
    <path class="wall" d="M6 51V30h14v21ZM22 51V18h16v33ZM40 51V34h18v17Z" />
    <path class="roof" d="m4 30 9-9 9 9ZM20 18 30 7l10 11ZM38 34l11-9 11 9Z" />
    <path class="line" d="M11 36h4M11 42h4M27 25h6M27 32h6M27 39h6M46 40h6M46 46h6" />
  {:else}
    <path class="wall" d="M10 51V20h12v31ZM42 51V20h12v31Z" />
    <path class="roof" d="M8 20h16l-8-9ZM40 20h16l-8-9Z" />
    <path class="line" d="M22 26c6-5 14-5 20 0M22 31c6-5 14-5 20 0M27 51V36M32 51V34M37 51V36" />
  {/if}
</svg>

<style>
  svg {
    display: block;
    width: var(--mark, 4.5rem);
    height: auto;
    overflow: visible;
    fill: none;
    stroke: var(--map-ink);
    stroke-width: 1.4;
    stroke-linejoin: round;
    stroke-linecap: round;
  }
  .wall {
    fill: var(--map-wall);
  }
  .roof {
    fill: var(--map-roof);
  }
  .leaf {
    fill: var(--map-leaf);
  }
  .hoop {
    fill: none;
    stroke: var(--brass-bright);
    stroke-width: 2.2;
  }
  .line {
    stroke-width: 1.1;
  }
  .ground {
    stroke-width: 1;
    opacity: 0.6;
  }
</style>
