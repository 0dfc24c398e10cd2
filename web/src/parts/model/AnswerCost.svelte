<script lang="ts">
  import { inMoney } from '../../lib/model/limits';
  import type { AnswerEstimate } from '../../lib/model/requests';

  /** Shows what a typical answer takes. */
  let { estimate }: { estimate: AnswerEstimate } = $props();

  const { tokensIn, tokensInMax, tokensOut, cost, currency } = $derived(estimate);
  const grouped = (tokens: number): string => tokens.toLocaleString('en');
</script>

<p class="estimate" role="status">
  In a long talk, a typical answer reads about {grouped(tokensIn)} tokens (at most {grouped(tokensInMax)}) and writes
  about {grouped(tokensOut)}.
  {#if cost === 0}
    Its price is listed as free.
  {:else if cost !== null}
    That costs about {inMoney(cost, currency)}, or {inMoney(cost * 100, currency)} for 100 answers, before any discount for caching.
  {/if}
  A model that reasons writes more, which is not included.
</p>

<style>
  .estimate {
    font-size: var(--text-s);
  }
</style>
