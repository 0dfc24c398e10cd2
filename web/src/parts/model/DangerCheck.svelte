<script lang="ts">
  import { inMoney } from '../../lib/model/limits';
  import { type AnswerEstimate, type LimitState, modelRequests } from '../../lib/model/requests';
  import SavedSwitch from '../SavedSwitch.svelte';

  interface Props {
    limits: LimitState;
    /** The name of the model in use. Its price is known only once it is connected. */
    model: string | null;
    save: (checksEveryLine: boolean) => Promise<unknown>;
  }
  /** Offers to have the model check every line for signs of danger, and says what that costs. */
  let { limits, model, save }: Props = $props();

  const isOn = $derived(limits.values.checkEveryLine === true);
  const source = $derived(limits.fixed.llm_check_every_line);
  let estimate = $state.raw<AnswerEstimate | null>(null);

  $effect(() => {
    estimate = null;
    if (model === null) return;
    // Without an estimate, the cost is still given in calls.
    modelRequests.estimate().then(
      (found) => (estimate = found),
      () => undefined,
    );
  });

  const cost = $derived.by(() => {
    const sent = 'This sends each of a person’s lines to the model a second time, with the four before it, in one more call';
    if (estimate === null) return `${sent} that counts against the limits.`;
    const { checkTokensIn, checkCost, currency } = estimate;
    const price = checkCost ? ` (${inMoney(checkCost * 100, currency)} for 100 lines)` : '';
    return `${sent} of about ${checkTokensIn.toLocaleString('en')} tokens${price} that counts against the limits.`;
  });
</script>

<section aria-labelledby="danger-check">
  <h3 id="danger-check">Noticing danger</h3>
  <p class="soft">Parlor shows helplines when somebody seems to be in danger. Its phrases miss most of what is only hinted at, and a model notices more. On a free quota, checking every line halves a day’s answers.</p>
  {#if source === undefined && limits.canChange}
    <div><SavedSwitch label="Have the model check every line" {isOn} meaning={cost} {save} /></div>
  {:else}
    <p class="soft">
      {isOn ? 'The model checks every line.' : 'The model checks only lines that a phrase has matched.'}
      {source === undefined ? 'To change that, set llm_check_every_line in parlor.toml.' : `That is set by ${source}.`}
    </p>
  {/if}
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s1);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
</style>
