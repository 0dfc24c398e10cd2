<script lang="ts">
  import type { Point, Table } from '../../lib/geometry';

  let { table, radius, cups }: { table: Table; radius: number; cups: readonly Point[] } = $props();

  const rx = $derived(Math.max(0, table.rx - radius * 0.62));
  const ry = $derived(Math.max(0, table.ry - radius * 0.62));
  const { x, y } = $derived(table.centre);
  const scale = $derived(Math.max(0.7, radius / 46));
  /**
   * The marble has soft patches rather than veins, since a line on this table means that somebody
   * is talking. Positions and sizes are fractions of the radii, and `tilt` is in degrees.
   */
  const CLOUDS = [
    { across: -0.45, down: -0.5, length: 0.6, breadth: 0.2, tilt: -18 },
    { across: 0.5, down: -0.25, length: 0.45, breadth: 0.16, tilt: -32 },
    { across: -0.35, down: 0.4, length: 0.4, breadth: 0.13, tilt: -26 },
    { across: 0.3, down: 0.6, length: 0.6, breadth: 0.2, tilt: -14 },
  ];
</script>

<!-- Marble with a brass rim, and a cup for everybody. -->
<svg class="table" aria-hidden="true" focusable="false">
  <defs>
    <radialGradient id="marble" cx="50%" cy="42%" r="62%">
      <stop offset="0" class="near" />
      <stop offset="1" class="far" />
    </radialGradient>
    <radialGradient id="cloud">
      <stop offset="0" class="vein" stop-opacity="0.4" />
      <stop offset="1" class="vein" stop-opacity="0" />
    </radialGradient>
    <clipPath id="top"><ellipse cx={x} cy={y} {rx} {ry} /></clipPath>
  </defs>
  <ellipse class="shade" cx={x} cy={y + 12} rx={rx + 6} ry={ry + 4} />
  <ellipse class="rim" cx={x} cy={y} rx={rx + 5} ry={ry + 5} />
  <ellipse fill="url(#marble)" cx={x} cy={y} {rx} {ry} />
  <g clip-path="url(#top)" fill="url(#cloud)">
    {#each CLOUDS as { across, down, length, breadth, tilt } (tilt)}
      <ellipse rx={rx * length} ry={ry * breadth} transform="translate({x + rx * across} {y + ry * down}) rotate({tilt})" />
    {/each}
  </g>
  {#each cups as cup, i (i)}
    <g transform="translate({cup.x} {cup.y}) scale({scale})">
      <circle class="saucer" r="11" />
      <circle class="cup" r="7" />
      <circle class="coffee" r="5" />
      <path class="cup-handle" d="M6 -3 q5 3 0 6" />
    </g>
  {/each}
</svg>

<style>
  .table {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    pointer-events: none;
  }
  .near {
    stop-color: var(--marble);
  }
  .far {
    stop-color: var(--marble-deep);
  }
  .shade {
    fill: light-dark(#2b443820, #0006);
  }
  .rim {
    fill: light-dark(#c79a46, #8a6a2c);
  }
  .vein {
    stop-color: var(--vein);
  }
  .saucer {
    fill: light-dark(#ffffff, #dfe5db);
    stroke: light-dark(#c9d2c8, #0d1a14);
  }
  .cup {
    fill: light-dark(#f3f5ef, #f1f3ec);
    stroke: light-dark(#b4c0b5, #9aa99f);
  }
  .cup-handle {
    fill: none;
    stroke: light-dark(#9fae9f, #dfe5db);
    stroke-width: 2;
  }
  .coffee {
    fill: #4a2c19;
  }
</style>
