<script lang="ts">
  import { events } from '../../lib/live/events.svelte';
  import { worlds } from '../../lib/worlds.svelte';

  // Says that the server is away, on whichever view is open. A page that is newly opened hears it from public/sw.js.

  const ASK_MS = 10_000;
  const ASK_WHILE_AWAY_MS = 1_000;
  /** What a proxy answers in place of the server. */
  const PROXY_ERRORS = [502, 503, 504];

  let isAway = $state(false);

  /** Before the worlds are known, the view itself says it. */
  const isShown = $derived(isAway && worlds.all !== null);

  async function ask(): Promise<void> {
    const answer = await fetch('/health', { signal: AbortSignal.timeout(ASK_MS) }).catch(() => null);
    const wasAway = isAway;
    isAway = answer === null || PROXY_ERRORS.includes(answer.status);
    // The server may have been started with other worlds.
    if (wasAway && !isAway) void worlds.refresh();
  }

  // The views make room for the note.
  $effect(() => void document.documentElement.classList.toggle('away', isShown));

  // A live connection shows that the server is there.
  $effect(() => {
    if (events.state === 'live' && !isAway) return;
    const timer = setInterval(() => document.hidden || ask(), isAway || events.state === 'lost' ? ASK_WHILE_AWAY_MS : ASK_MS);
    return () => clearInterval(timer);
  });
</script>

<svelte:window onoffline={ask} />

<div aria-live="polite">
  {#if isShown}<p>The server is away. Waiting for it …</p>{/if}
</div>

<style>
  div {
    position: absolute;
    inset: 100% 0 auto;
  }
  p {
    height: var(--away);
    overflow: hidden;
    line-height: var(--away);
    background: linear-gradient(var(--velvet-soft) 0 0), var(--wall);
    color: var(--velvet);
    font-size: var(--text-s);
    text-align: center;
  }
</style>
