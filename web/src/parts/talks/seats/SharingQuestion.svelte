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
    If you share it, your guest can read all that is said here before they come, which can’t be taken back. That includes answers that repeat your note, your persona or your other talks.
    Whispers stay private, and so do the answers that drew on them, and lines about a danger.
  </p>
  <p class="soft">If you don’t, what was said while no other person had a seat stays yours: the characters go without it while your guest listens.</p>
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
