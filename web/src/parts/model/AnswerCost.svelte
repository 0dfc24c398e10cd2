<script lang="ts">
  import { inMoney } from '../../lib/model/limits';
  import { type ConnectRequest, modelRequests } from '../../lib/model/requests';

  /** Shows what a typical answer of `candidate` takes, or else one of the model in use. */
  let { candidate }: { candidate?: ConnectRequest } = $props();

  const estimate = $derived(modelRequests.estimate(candidate));
  const grouped = (tokens: number): string => tokens.toLocaleString('en');
</script>

{#await estimate then { tokensIn, tokensInMax, tokensOut, cost, currency }}
  <p class="estimate" role="status">
    In a long talk, a typical answer reads about {grouped(tokensIn)} tokens (at most {grouped(tokensInMax)}) and writes
    about {grouped(tokensOut)}.
    {#if cost === 0}
      Its price is listed as free.
    {:else if cost !== null}
      That costs about {inMoney(cost, currency)}, or {inMoney(cost * 100, currency)} for 100 answers, before any discount for caching.
    {/if}
  </p>
{:catch}
  <!-- Testing or connecting the model says what is wrong with it. -->
{/await}

<style>
  .estimate {
    font-size: var(--text-s);
  }
</style>
