<script lang="ts">
  import { describeError } from '../../lib/api/plain';
  import type { Acquaintance } from '../../lib/talks/acquaintance.svelte';
  import type { Talk } from '../../lib/talks/talk.svelte';

  let { talk, name, acquaintance }: { talk: Talk; name: string; acquaintance: Acquaintance } = $props();

  // If this fails, the note is just missing; the sheet reports the failure.
  $effect(() => void acquaintance.loadCheckIn().catch(() => undefined));

  function end(): void {
    acquaintance.endCheckIns().catch((error: unknown) => (talk.failure = describeError(error)));
  }
</script>

{#if acquaintance.checkIn}
  <p class="soft">{name} may write first, at {acquaintance.checkIn.time}. <button type="button" onclick={end}>End it</button></p>
{/if}

<style>
  p {
    font-size: var(--text-s);
  }
  button {
    padding: var(--s1);
    color: var(--ink);
    text-decoration: underline;
  }
</style>
