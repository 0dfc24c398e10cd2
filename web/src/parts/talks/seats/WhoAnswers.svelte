<script lang="ts">
  import { ask, client } from '../../../lib/api/client';
  import type { RoomTalk } from '../../../lib/talks/room.svelte';

  /** Shows who will answer the line that is being written. A press chooses somebody else for that line. */
  let { talk }: { talk: RoomTalk } = $props();

  const ASK_AFTER_MS = 300;

  /** The seats that the server would address. If there is none, whoever has most to say answers. */
  let expected = $state.raw<readonly number[]>([]);

  /** Somebody who has just joined in is offered questions, which say whom they are for. */
  const isNewcomer = $derived(talk.room?.joined_in === true && talk.draft === '' && !talk.lines.some(({ role }) => role === 'user'));
  const isShown = $derived(talk.whisper === null && talk.answerers.length > 1 && !isNewcomer);
  const answering = $derived(talk.answerer === null ? expected : [talk.answerer]);

  $effect(() => {
    if (!isShown || talk.state !== 'live') return;
    void [talk.lines, talk.members];
    const request = { params: { path: { id: talk.id } }, body: { content: talk.draft.trim() } };

    let isCurrent = true;
    const timer = setTimeout(async () => {
      const answer = await ask(client.POST('/me/rooms/{id}/addressees', request)).catch(() => null);
      if (isCurrent) expected = answer?.to ?? [];
    }, ASK_AFTER_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  });

  function bringIntoView(button: HTMLElement): void {
    button.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  }
</script>

{#if isShown}
  <div class="answerers" role="group" aria-labelledby="who-answers">
    <span id="who-answers" class="soft">Who answers</span>
    {#each talk.answerers as { seat, name } (seat)}
      <!-- The text box keeps the focus, so that a phone's keyboard stays open. -->
      <button type="button" aria-pressed={answering.includes(seat)} {@attach answering[0] === seat && bringIntoView} title="{name} answers, and everybody at the table hears it" onmousedown={(event) => event.preventDefault()} onclick={() => (talk.answerer = talk.answerer === seat ? null : seat)}>{name}</button>
    {/each}
    {#if answering.length === 0}<span class="soft">whoever has most to say</span>{/if}
  </div>
{/if}

<style>
  .answerers {
    display: flex;
    align-items: center;
    gap: var(--s1);
    padding-block: 2px;
    overflow-x: auto;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
    font-size: var(--text-s);
    white-space: nowrap;
  }
  .soft {
    flex: none;
    margin-right: var(--s1);
  }
  button {
    flex: none;
    max-width: 12rem;
    min-height: 2rem;
    padding-inline: var(--s3);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-full);
    background: none;
    color: inherit;
    font: inherit;
    overflow: hidden;
    text-overflow: ellipsis;
    outline-offset: -2px;
    cursor: pointer;
  }
  button[aria-pressed='true'] {
    border-color: var(--brass);
    background: var(--panel);
    box-shadow: inset 0 0 0 2px var(--brass);
  }
  /* Above an on-screen keyboard, leave the space to the text. */
  @media (height <= 20rem) {
    .answerers {
      display: none;
    }
  }
</style>
