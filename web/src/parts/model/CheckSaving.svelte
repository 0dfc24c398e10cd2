<script lang="ts">
  import { type LimitState, modelRequests, reasonOf } from '../../lib/model/requests';

  // Offers the operator to switch the check of every line off, once a daily quota has been met.

  let limits = $state.raw<LimitState | null>(null);
  let isSwitchedOff = $state(false);
  let failure = $state<string | null>(null);
  const source = $derived(limits?.fixed.llm_check_every_line);

  modelRequests.limits().then(
    (found) => (limits = found),
    // The offer is an extra, and the same switch is in the sheet.
    () => undefined,
  );

  async function switchOff(): Promise<void> {
    try {
      await modelRequests.changeLimits({ checkEveryLine: false });
      isSwitchedOff = true;
    } catch (error) {
      failure = reasonOf(error);
    }
  }
</script>

{#if limits?.values.checkEveryLine}
  <div>
    {#if isSwitchedOff}
      <p role="status">The model now checks only lines that hint at a danger. You can undo that under <em>Change the model</em>.</p>
    {:else}
      <p>
        The model also checks every line for signs of danger, which takes about half of the calls. Without that you get more answers, but a danger is missed more often.
        {#if source}That is set by {source}.{/if}
      </p>
      {#if limits.canChange && !source}<button type="button" class="button small" onclick={switchOff}>Stop checking every line</button>{/if}
      {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    {/if}
  </div>
{/if}

<style>
  div {
    display: grid;
    flex-basis: 100%;
    justify-items: start;
    gap: var(--s2);
    color: var(--ink-soft);
  }
</style>
