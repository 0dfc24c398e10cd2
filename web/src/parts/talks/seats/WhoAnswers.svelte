<script lang="ts">
  import type { RoomTalk } from '../../../lib/talks/room.svelte';

  let { talk }: { talk: RoomTalk } = $props();

  const choices = $derived([{ seat: null, name: 'Anyone' }, ...talk.answerers]);
</script>

{#if talk.whisper === null && talk.answerers.length > 0}
  <div class="answerers" role="radiogroup" aria-labelledby="who-answers">
    <span id="who-answers" class="soft">Who answers</span>
    {#each choices as { seat, name } (seat)}
      <label title={seat === null ? 'Whoever you name, or has most to say, answers' : `${name} answers, and everybody at the table hears it`}>
        <input type="radio" name="answerer" checked={talk.answerer === seat} onchange={() => (talk.answerer = seat)} />
        <span class="name">{name}</span>
      </label>
    {/each}
  </div>
{/if}

<style>
  .answerers {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s1);
    max-height: min(7rem, 20dvh);
    overflow-y: auto;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
    font-size: var(--text-s);
    white-space: nowrap;
  }
  .soft {
    flex: none;
    margin-right: var(--s1);
  }
  label {
    flex: none;
    display: flex;
    align-items: center;
    gap: var(--s1);
    max-width: 14rem;
    min-height: 2rem;
    padding-inline: var(--s2);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-full);
    cursor: pointer;
  }
  label:has(:checked) {
    border-color: var(--brass);
    background: var(--panel);
    box-shadow: inset 0 0 0 1px var(--brass);
  }
  input {
    flex: none;
    margin: 0;
    accent-color: var(--brass);
  }
  .name {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  /* Above an on-screen keyboard, leave the space to the text. */
  @media (height <= 20rem) {
    .answerers {
      display: none;
    }
  }
</style>
