<script lang="ts">
  import { type Acquaintance, endingQuestion } from '../../lib/talks/acquaintance.svelte';
  import ConfirmButton from '../ConfirmButton.svelte';

  let { name, acquaintance }: { name: string; acquaintance: Acquaintance } = $props();

  // If this fails, the note is just missing; the sheet reports the failure.
  $effect(() => void acquaintance.loadCheckIn().catch(() => undefined));
</script>

{#if acquaintance.checkIn}
  <p class="soft">{name} may write first, at {acquaintance.checkIn.time}. <ConfirmButton class="" question={endingQuestion(name)} drop={() => acquaintance.endCheckIns()}>End it</ConfirmButton></p>
{/if}

<style>
  p {
    font-size: var(--text-s);
  }
  p :global(button) {
    padding: var(--s1);
    color: var(--ink);
    text-decoration: underline;
  }
</style>
