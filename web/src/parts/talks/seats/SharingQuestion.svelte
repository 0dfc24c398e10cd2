<script lang="ts">
  import { describeError } from '../../../lib/api/plain';

  /** Asks the owner of a talk what a guest may learn of its past. */
  let { share, onanswered }: { share: () => Promise<void>; onanswered: () => void } = $props();

  const id = $props.id();
  let isBusy = $state(false);
  let failure = $state<string | null>(null);

  async function shareStory(): Promise<void> {
    isBusy = true;
    failure = null;
    try {
      await share();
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
    If you share it, the characters can tell everybody here what was said aloud, including what they brought up from your other talks, and
    everybody can read any lines from when this was a chat. That can’t be taken back.
  </p>
  <p class="soft">If you don’t, the characters go without those lines, and without most of their own answers, while your guest listens.</p>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <div class="row">
    <button type="button" class="button small" disabled={isBusy} onclick={shareStory}>Share the story</button>
    <button type="button" class="button small" disabled={isBusy} onclick={onanswered}>Don’t share</button>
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
