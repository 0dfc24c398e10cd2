<script lang="ts" module>
  /** The seat whose button was just pressed: its row moves to the other list, and the focus goes with it. */
  let moved: number | null = null;
</script>

<script lang="ts">
  import NotebookPen from '@lucide/svelte/icons/notebook-pen';
  import X from '@lucide/svelte/icons/x';
  import type { Member } from '../../../lib/talks/rooms';
  import type { RoomTalk } from '../../../lib/talks/room.svelte';
  import AiMark from '../AiMark.svelte';
  import MemberFace from '../MemberFace.svelte';

  interface Props {
    talk: RoomTalk;
    label: string;
    members: readonly Member[];
    /** Passed only if the user may remove seats. */
    onremove: ((member: Member) => void) | undefined;
    /** Opens what a character remembers. */
    onmemory: (member: Member) => void;
  }
  let { talk, label, members, onremove, onmemory }: Props = $props();

  function move({ seat, present }: Member): void {
    moved = seat;
    talk.setPresent(!present, seat);
  }

  function keepFocus(button: HTMLElement, seat: number): void {
    if (moved !== seat) return;
    moved = null;
    button.focus();
  }
</script>

<ul class="seats" aria-label={label}>
  {#each members as member (member.seat)}
    {const { seat, name, role, present } = $derived(member)}
    {const verb = $derived(present ? 'Send out of earshot' : 'Call back')}
    <li class={{ away: !present }}>
      <MemberFace world={talk.room?.world ?? ''} who={member} size="2rem" />
      <p class="text">
        <span class="name">{name}</span>
        {#if role === 'ai'}<AiMark />{:else if member === talk.you}<span class="soft">(you)</span>{/if}
        {#if role === 'ai'}
          <button type="button" class="move" aria-label="{verb}: {name}" disabled={talk.state !== 'live'} {@attach (button) => keepFocus(button, seat)} onclick={() => move(member)}>{verb}</button>
        {/if}
      </p>
      {#if role === 'ai'}
        <button type="button" class="icon-button" aria-label="What {name} remembers" title="What they remember of you" onclick={() => onmemory(member)}><NotebookPen size={16} aria-hidden="true" /></button>
      {/if}
      {#if onremove && member !== talk.you}
        <button type="button" class="icon-button" aria-label="Remove {name}" title="Take their seat away" onclick={() => onremove(member)}><X size={16} aria-hidden="true" /></button>
      {/if}
    </li>
  {/each}
</ul>

<style>
  li {
    display: flex;
    align-items: center;
    gap: var(--s2);
    padding-block: var(--s1);
  }
  .away > :global(:first-child) {
    opacity: 0.55;
    filter: grayscale(1);
  }
  .text {
    flex: 1;
    min-width: 0;
    line-height: 1.25;
  }
  /* It is below the name, which needs the whole width of a narrow panel. */
  .move {
    display: block;
    min-height: 1.5rem;
    color: var(--ink-soft);
    font-size: var(--text-s);
    text-decoration: underline;
    text-decoration-color: var(--line-strong);
    text-underline-offset: 0.2em;
  }
  .icon-button {
    flex: none;
    width: 2rem;
    height: 2rem;
  }
</style>
