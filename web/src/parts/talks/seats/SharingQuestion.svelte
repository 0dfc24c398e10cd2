<script lang="ts">
  import { describeError } from '../../../lib/api/plain';

  /** Asks the owner of a talk what a guest may learn of its past. */
  let { share, onanswered }: { share: (isShared: boolean) => Promise<void>; onanswered: () => void } = $props();

  const id = $props.id();
  let isBusy = $state(false);
  let failure = $state<string | null>(null);

  async function answer(isShared: boolean): Promise<void> {
    isBusy = true;
    failure = null;
    try {
      await share(isShared);
      onanswered();
    } catch (error) {
      failure = describeError(error);
    } finally {
      isBusy = false;
    }
  }
</script>

<div class="question" role="group" aria-labelledby={id}>
  <p {id}><strong>Before you invite somebody: share the story so far?</strong></p>
  <p class="soft">
    If you share it, the characters keep your author’s note and all that they have said by the time your guest comes, and may repeat what those say about your other talks.
    If this began as a chat, your guest and all characters here learn that chat, which can’t be taken back.
  </p>
  <p class="soft">If you don’t, they go without these while your guest listens. <strong>Either way, they may repeat what you have said aloud at the table.</strong></p>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <div class="row">
    <button type="button" class="button small" disabled={isBusy} onclick={() => answer(true)}>Share the story</button>
    <button type="button" class="button small" disabled={isBusy} onclick={() => answer(false)}>Don’t share</button>
  </div>
</div>

<style>
  .question {
    display: grid;
    gap: var(--s2);
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  p {
    font-size: var(--text-s);
  }
</style>
