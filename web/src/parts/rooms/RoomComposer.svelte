<script lang="ts">
  import Armchair from '@lucide/svelte/icons/armchair';
  import DoorOpen from '@lucide/svelte/icons/door-open';
  import Ear from '@lucide/svelte/icons/ear';
  import { names } from '../../lib/format';
  import type { RoomTalk } from '../../lib/rooms/talk.svelte';
  import Composer from '../talks/Composer.svelte';

  let { talk, onsay }: { talk: RoomTalk; onsay: () => void } = $props();

  const chosen = $derived(talk.members.filter(({ seat }) => talk.whisper?.includes(seat)));
  /** Whoever was chosen and has left stays in the list, so that nobody whispers to them unawares. */
  const listed = $derived(talk.members.filter((member) => member !== talk.you && (member.present || chosen.includes(member))));
  const label = $derived.by(() => {
    if (talk.whisper === null) return talk.isAway ? 'Say something, and you are back' : 'Say something to the table';
    return chosen.length === 0 ? 'Choose whom to whisper to' : `Whisper to ${names(chosen.map(({ name }) => name))}`;
  });

  function toggle(seat: number): void {
    const seats = chosen.map((member) => member.seat);
    talk.whisper = seats.includes(seat) ? seats.filter((other) => other !== seat) : [...seats, seat];
  }

  function say(text: string): void {
    if (talk.whisper !== null) talk.whisper = chosen.map(({ seat }) => seat);
    onsay();
    talk.say(text);
  }
</script>

<Composer
  bind:draft={talk.draft}
  {label}
  verb={talk.whisper === null ? 'Say it' : 'Whisper it'}
  held={talk.whisper !== null && chosen.length === 0}
  failure={talk.failure}
  unsent={talk.state === 'live' ? 0 : talk.unsent.length}
  onsay={say}
  onstop={talk.typing || talk.chatters ? () => talk.stop() : undefined}
>
  <div class="tools">
    <button type="button" class="button small whispers" aria-pressed={talk.whisper !== null} onclick={() => (talk.whisper = talk.whisper === null ? [] : null)}>
      <Ear size={16} aria-hidden="true" /> Whisper
    </button>
    <button type="button" class="button small" class:primary={talk.isAway} disabled={talk.state !== 'live'} onclick={() => talk.setPresent(talk.isAway)}>
      {#if talk.isAway}<Armchair size={16} aria-hidden="true" /> Return to the table{:else}<DoorOpen size={16} aria-hidden="true" /> Leave the table{/if}
    </button>
    {#if talk.isAway}<p class="soft">What is said meanwhile you will never get.</p>{/if}
  </div>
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
    </fieldset>
  {/if}
</Composer>

<style>
  .tools,
  fieldset {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s1) var(--s2);
    margin-bottom: var(--s1);
    font-size: var(--text-s);
  }
  .button.whispers[aria-pressed='true'],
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
  /* Over an on-screen keyboard the words come first. */
  @media (height <= 20rem) {
    .tools,
    fieldset {
      display: none;
    }
  }
</style>
