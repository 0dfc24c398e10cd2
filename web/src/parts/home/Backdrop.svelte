<script lang="ts">
  import type { World } from '../../lib/api/client';

  let { stage }: { stage: World['stage'] } = $props();

  /** Line drawings on a 400 by 88 strip, which is repeated to the left and right. */
  const DRAWINGS = {
    table: 'M40 0v14M26 30c0-21 28-21 28 0ZM360 0v14M346 30c0-21 28-21 28 0ZM200 0v3M0 78h400M22 66h18v4a9 8 0 0 1-18 0ZM40 68c7 0 6 7-2 7M28 60c-3-4 3-5 0-9M34 60c-3-4 3-5 0-9M362 78V62c0-8 16-8 16 0v16M378 64c8 0 8 10 0 10M362 68l-7-7',
    map: 'M0 80c20-30 40-30 62 0M330 80c18-36 44-36 70 0M14 56V26h20v24M10 26 24 6l14 20ZM24 34v8M352 52V36l12-12 12 12v18M364 24V10l12 4-12 4M92 22l8-16 8 16ZM100 22v5M290 20l7-14 7 14ZM297 20v5M130 14c20-12 30 6 50-2M220 10c20-8 30 8 50 2',
    street: 'M0 88V34l26-18 26 18v54M52 88V20h50v68M102 30l30-22 30 22M162 88V12h70v10l34-14 34 16v64M300 88V14h48v74M348 36l26-20 26 20M10 44h12v14H10ZM30 44h12v14H30ZM10 66h12v14H10ZM358 46h12v14h-12ZM378 46h12v14h-12ZM378 68h12v20h-12ZM310 14V4h10v10',
    wall: 'M0 80h400M0 84h400M10 22h36v44H10ZM15 27h26v34H15ZM18 22l10-10 10 10M372 20a18 23 0 1 0 .1 0M372 25a13 18 0 1 0 .1 0M372 20v-9M0 5h400',
    case: 'M0 80h400M12 70V28a20 20 0 0 1 40 0v42ZM32 8v62M12 42h40M44 20a6 6 0 1 0 3 11 7 7 0 0 1-3-11ZM368 22a15 15 0 1 0 .1 0M359 36q1-8 8-9M378 48l14 18M120 10q6-5 12 0-6 5-12 0ZM150 16q6-5 12 0-6 5-12 0ZM240 9q6-5 12 0-6 5-12 0ZM270 15q6-5 12 0-6 5-12 0Z',
    nest: 'M0 60c30 4 50 20 90 22h220c40-2 60-18 90-22M14 60c-6-14 2-24 10-28 4 12 0 22-10 28ZM36 68c-2-12 6-20 16-20 0 10-6 18-16 20ZM384 62c6-14-2-24-10-28-4 12 0 22 10 28ZM352 8a11 11 0 1 0 12 16 12 12 0 0 1-12-16ZM60 10v10M55 15h10M300 8v6M297 11h6M130 6v6M127 9h6',
  };
</script>

<svg viewBox="-400 0 1200 88" preserveAspectRatio="xMidYMax slice" aria-hidden="true">
  {#each [-400, 0, 400] as x (x)}<path d={DRAWINGS[stage]} transform="translate({x})" />{/each}
</svg>

<style>
  svg {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    fill: none;
    stroke: var(--ink);
    stroke-width: 1.2;
    stroke-linecap: round;
    stroke-linejoin: round;
    opacity: 0.3;
  }
</style>
