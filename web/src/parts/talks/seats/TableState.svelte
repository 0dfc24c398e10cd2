<script lang="ts">
  import Armchair from '@lucide/svelte/icons/armchair';
  import type { RoomTalk } from '../../../lib/talks/room.svelte';

  /** Shows above the text box that the user is away, or to whom they whisper. */
  let { talk }: { talk: RoomTalk } = $props();

  const chosen = $derived(talk.members.filter(({ seat }) => talk.whisper?.includes(seat)));
  /**
   * A chosen member who has left stays in the list, so that the user can see that the whisper won't
   * reach them.
   */
  const listed = $derived(talk.members.filter((member) => member !== talk.you && (member.present || chosen.includes(member))));

  function toggle(seat: number): void {
    const seats = chosen.map((member) => member.seat);
    talk.whisper = seats.includes(seat) ? seats.filter((other) => other !== seat) : [...seats, seat];
  }

  function stopWhispering(): void {
    talk.whisper = null;
    document.getElementById('words')?.focus();
  }
</script>

{#if talk.isAway}
  <div class="away">
    <button type="button" class="button small primary" disabled={talk.state !== 'live'} onclick={() => talk.setPresent(true)}><Armchair size={16} aria-hidden="true" /> Return to the table</button>
    <p class="soft">You won’t see what is said while you are away.</p>
  </div>
{/if}
{#if talk.whisper !== null}
  <fieldset>
    <legend class="hidden-text">Who hears the whisper</legend>
    {#each listed as member (member.seat)}
      <label title={member.name}>
        <input type="checkbox" checked={chosen.includes(member)} onchange={() => toggle(member.seat)} />
        <span class="name">{member.name}</span>{member.present ? '' : '(away)'}
      </label>
    {:else}
      <p class="soft">Nobody else is at the table.</p>
    {/each}
    <button type="button" class="button small" onclick={stopWhispering}>Stop whispering</button>
  </fieldset>
{/if}

<style>
  .away,
  fieldset {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s1) var(--s2);
    margin-bottom: var(--s1);
    font-size: var(--text-s);
  }
  label:has(:checked) {
    border-color: var(--velvet);
    background: var(--velvet-soft);
  }
  fieldset {
    position: relative;
    max-height: min(7rem, 20dvh);
    overflow-y: auto;
  }
  label {
    display: flex;
    align-items: center;
    gap: var(--s1);
    max-width: min(14rem, 100%);
    min-height: 2rem;
    padding-inline: var(--s2) var(--s3);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-full);
    cursor: pointer;
  }
  input {
    flex: none;
    accent-color: var(--velvet);
  }
  .name {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  /* Above an on-screen keyboard, leave the space to the text. */
  @media (height <= 20rem) {
    .away,
    fieldset {
      display: none;
    }
  }
</style>
