<script lang="ts">
  import { plural } from '../../lib/format';
  import { inMoney } from '../../lib/model/limits';
  import type { ImportEstimate } from '../../lib/talks/sessions';

  /** Says what the summaries of a long chat will take, and asks whether to write them. The answer null cancels the import. */
  let { fileName, estimate, name, onanswer }: { fileName: string; estimate: ImportEstimate; name: string; onanswer: (summaries: boolean | null) => void } = $props();

  const { total, story, currency } = $derived(estimate);
  const tokens = $derived((total.tokens_in + total.tokens_out).toLocaleString('en', { maximumSignificantDigits: 2 }));

  function bringIntoView(question: HTMLElement): void {
    question.focus({ preventScroll: true });
    question.scrollIntoView({ block: 'nearest' });
  }
</script>

<div class="question" role="group" aria-labelledby="import-question" aria-describedby="import-cost" tabindex="-1" {@attach bringIntoView}>
  <p id="import-question"><strong>Should the model summarise {fileName}?</strong></p>
  <p id="import-cost">
    That takes about {plural(total.calls, 'call')} and {tokens} tokens{#if total.cost}, and costs about {inMoney(total.cost, currency)}{/if}.
    A model that reasons needs more. The calls are made as you go on talking with {name}{#if story.calls > 0}, {story.calls} of them only if you continue the imported talk{/if}.
  </p>
  <p class="soft">Without summaries, you can still read and continue the talk. {name} recalls single lines from it, but has no overview of what happened.</p>
  <div class="ways">
    <button type="button" class="button small primary" onclick={() => onanswer(true)}>Import and summarise</button>
    <button type="button" class="button small" onclick={() => onanswer(false)}>Import without summaries</button>
    <button type="button" class="button small" onclick={() => onanswer(null)}>Cancel</button>
  </div>
</div>

<style>
  .question {
    display: grid;
    gap: var(--s2);
    padding: var(--s3) var(--s4);
    background: var(--panel-deep);
    border-radius: var(--round-m);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
    scroll-margin-bottom: var(--s4);
  }
  .ways {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
</style>
