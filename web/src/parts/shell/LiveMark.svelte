<script lang="ts">
  import { events } from '../../lib/live/events.svelte';
  import { timeOfDay } from '../../lib/format';

  const said = $derived.by(() => {
    switch (events.state) {
      case 'live':
        return 'Live';
      case 'lost':
        return events.lostAt === null
          ? 'Not live, trying again'
          : `Not live since ${timeOfDay(new Date(events.lostAt).toISOString())}`;
      case 'connecting':
        return 'Connecting';
      case 'asleep':
        return 'Asleep';
      default:
        return '';
    }
  });
</script>

<!-- Shown by words and shape, not by colour alone. Screen readers announce changes. -->
<p class="mark {events.state}" role="status">
  {#if said}<span class="dot" aria-hidden="true"></span><span class="said">{said}</span>{/if}
</p>

<style>
  .mark {
    display: flex;
    align-items: center;
    gap: var(--s2);
    min-width: 4.5rem;
    font-size: var(--text-s);
    color: var(--ink-soft);
    white-space: nowrap;
  }
  .dot {
    width: 0.625rem;
    height: 0.625rem;
    border: 2px solid currentColor;
    border-radius: 50%;
  }
  .live .dot {
    color: var(--good);
    background: currentColor;
  }
  .lost {
    padding: 2px var(--s3);
    border-radius: var(--round-s);
    background: var(--velvet-soft);
    color: var(--velvet);
    font-weight: 500;
  }
  .lost .dot {
    border-radius: 0;
    rotate: 45deg;
  }
  @media (max-width: 46rem) {
    .mark {
      min-width: 2.5rem;
      gap: var(--s1);
      font-size: var(--text-xs);
    }
    .connecting .said {
      display: none;
    }
  }
</style>
