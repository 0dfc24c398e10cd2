<script lang="ts">
  import { Refusal } from '../../lib/api/client';
  import { costOf, type Drafting, drafts, kindOf } from '../../lib/editor/drafting';
  import { sentence } from '../../lib/editor/requests';
  import type { WishEntry } from '../../lib/editor/wish.svelte';
  import { modelOffer } from '../../lib/model/offer.svelte';
  import ConnectButton from '../model/ConnectButton.svelte';

  // What a draft is expected to cost, or why it can't begin.
  let { entry }: { entry: WishEntry } = $props();

  const PAUSE_MS = 400;

  let outcome = $state.raw<{ planned?: Drafting; error?: unknown }>({});

  $effect(() => {
    const { wish } = entry;
    outcome = {};
    // The model may be another one when its sheet closes.
    if (modelOffer.isOpen) return;

    let isCurrent = true;
    const timer = setTimeout(async () => {
      // Until something is entered, any wish shows whether there is a model.
      const answer = await drafts.estimate(wish ?? { text: 'a world' }).then(
        (planned) => (wish ? { planned } : {}),
        (error: unknown) => ({ error }),
      );
      if (isCurrent) outcome = answer;
    }, PAUSE_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  });
</script>

<div class="estimate" role="status">
  {#if outcome.planned?.expected}
    <p>{kindOf(outcome.planned)} Expect about {costOf(outcome.planned.expected)}, or twice that if replies can’t be used. A model that reasons needs more.</p>
  {:else if outcome.error}
    <p class="editor-failure">{sentence(outcome.error)}</p>
    {#if outcome.error instanceof Refusal && outcome.error.code === 'no_model'}<ConnectButton />{/if}
  {/if}
</div>

<style>
  .estimate {
    display: grid;
    justify-items: start;
    gap: var(--s2);
    font-size: var(--text-s);
  }
</style>
