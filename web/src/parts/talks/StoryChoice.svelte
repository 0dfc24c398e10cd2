<script lang="ts">
  import { describeError } from '../../lib/api/plain';
  import { keepsApart, rememberApart } from '../../lib/talks/apart';
  import type { ChatTalk } from '../../lib/talks/chat.svelte';

  /** Asks whether a further talk with a card is a new story. Until that is answered, it goes on from the others. */
  let { talk, name }: { talk: ChatTalk; name: string } = $props();

  const isApart = $derived.by(() => {
    const { details } = talk;
    const remembered = keepsApart(talk.account, talk.character);
    if (details === null) return remembered;
    return details.separate ?? (remembered === null ? null : false);
  });

  async function choose(separate: boolean): Promise<void> {
    try {
      rememberApart(talk.account, talk.character, separate);
      await talk.change({ separate });
    } catch (error) {
      talk.failure = describeError(error);
    }
  }
</script>

<div role="group" aria-labelledby="story-choice">
  <p id="story-choice">Is this a new story, or does it go on?</p>
  <button type="button" class={['button small', { primary: isApart === true }]} aria-pressed={isApart === true} onclick={() => choose(true)}>A new story</button>
  <button type="button" class={['button small', { primary: isApart === false }]} aria-pressed={isApart === false} onclick={() => choose(false)}>It goes on</button>
  <p class="soft">{isApart ? `${name} knows nothing of your other talks here, and won’t bring this one up in them.` : `${name} remembers your earlier talks.`} Your answer holds for later talks too.</p>
</div>

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: var(--s2);
  }
  p {
    flex-basis: 100%;
  }
  .soft {
    font-size: var(--text-xs);
  }
</style>
