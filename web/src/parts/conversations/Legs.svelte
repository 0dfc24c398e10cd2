<script lang="ts">
  import { duration } from '../../lib/figures';
  import type { Leg } from '../../lib/conversations/legs';

  let { hop }: { hop: readonly Leg[] } = $props();

  const whole = $derived(Math.max(1, hop.reduce((sum, leg) => sum + leg.micros, 0)));
  const bars = $derived.by(() => {
    let before = 0;
    return hop.map((leg) => {
      const bar = { ...leg, left: (before / whole) * 100, width: (leg.micros / whole) * 100 };
      before += leg.micros;
      return bar;
    });
  });
</script>

<ol class="legs">
  {#each bars as { name, micros, left, width } (name)}
    <li>
      <span class="name">{name}</span>
      <span class="track" aria-hidden="true"><span class="bar" style:left="{Math.min(99, left)}%" style:width="{Math.max(1, width)}%"></span></span>
      <span class="figure time">{duration(micros)}</span>
    </li>
  {/each}
</ol>
<p class="soft figure total">{duration(whole)} in all</p>

<style>
  .legs {
    display: grid;
    gap: var(--s1);
    font-size: var(--text-s);
  }
  li {
    display: grid;
    grid-template-columns: 7rem minmax(0, 1fr) 4.5rem;
    align-items: center;
    gap: var(--s3);
  }
  .track {
    position: relative;
    height: 0.75rem;
    background: var(--panel-deep);
  }
  .bar {
    position: absolute;
    inset-block: 0;
    background: var(--brass-bright);
  }
  .time {
    text-align: right;
  }
  .total {
    font-size: var(--text-xs);
    text-align: right;
    margin-top: var(--s1);
  }
</style>
