<script lang="ts">
  import { softLine, type Geography } from '../../lib/map/geography';
  import type { Size } from '../../lib/geometry';

  let { geography, sheet }: { geography: Geography; sheet: Size } = $props();

  const sites = $derived(new Map(geography.sites.map((site) => [site.slug, site])));
  const coast = $derived(softLine(geography.coast));
  const roads = $derived(
    geography.roads.flatMap(({ a, b, via }) => {
      const [from, to] = [sites.get(a), sites.get(b)];
      return from && to ? [`M${from.x} ${from.y}Q${via.x} ${via.y} ${to.x} ${to.y}`] : [];
    }),
  );
  const SHAPES = {
    hill: 'M-16 0c5-14 11-17 16-17s9 4 15 17M-2-17c2 5 1 8-1 11M5-12c2 3 2 6 1 8',
    tree: 'M0 0v-7M0-6c-9 1-10-9-4-11 0-7 9-7 9 0 6 2 4 12-5 11Z',
    pine: 'M0 0v-4M-7-4 0-20 7-4Z M-5-9h10',
  };
</script>

<svg class="ground" viewBox="0 0 {sheet.w} {sheet.h}" width={sheet.w} height={sheet.h} aria-hidden="true">
  <!-- Progressively fainter water lines around the coast. -->
  <path class="water w3" d={coast} />
  <path class="water w2" d={coast} />
  <path class="water w1" d={coast} />
  <path class="land" d={coast} />
  {#each roads as road (road)}<path class="road" d={road} />{/each}
  {#each geography.wilds as { x, y, kind } (`${x} ${y}`)}
    <path class="wild {kind}" d={SHAPES[kind]} transform="translate({x.toFixed(1)} {y.toFixed(1)})" />
  {/each}
  <g class="rose" visibility={sheet.w < 600 ? 'hidden' : undefined} transform="translate({sheet.w - 46} {sheet.h - 46})">
    <circle r="21" />
    <path class="dark" d="M0-29 4-4 0 0-4-4ZM0 29-4 4 0 0 4 4Z" />
    <path d="M29 0 4 4 0 0 4-4ZM-29 0-4-4 0 0-4 4Z" />
    <text y="-31">N</text>
  </g>
</svg>

<style>
  .ground {
    position: absolute;
    inset: 0;
    fill: none;
    stroke: var(--map-ink);
    stroke-linejoin: round;
    stroke-linecap: round;
  }
  .land {
    fill: var(--map-land);
    stroke-width: 1.6;
  }
  .water {
    stroke: var(--map-water);
  }
  .w1 {
    stroke-width: 12;
    opacity: 0.55;
  }
  .w2 {
    stroke-width: 26;
    opacity: 0.35;
  }
  .w3 {
    stroke-width: 42;
    opacity: 0.22;
  }
  .road {
    stroke: var(--map-road);
    stroke-width: 2;
    stroke-dasharray: 1 7;
  }
  .wild {
    stroke-width: 1.1;
    opacity: 0.5;
    fill: var(--map-land);
  }
  .rose {
    stroke-width: 1;
    opacity: 0.75;
  }
  .rose .dark {
    fill: var(--map-ink);
  }
  .rose text {
    fill: var(--map-ink);
    stroke: none;
    font-size: 11px;
    text-anchor: middle;
  }
</style>
