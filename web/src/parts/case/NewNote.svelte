<script lang="ts">
  import KeyRound from '@lucide/svelte/icons/key-round';
  import NotebookPen from '@lucide/svelte/icons/notebook-pen';
  import type { Note } from '../../lib/case/case';

  /** Marks the answer from which the player has a note. */
  let { note }: { note: Note } = $props();

  const Icon = $derived(note.secret ? KeyRound : NotebookPen);
</script>

<span class={['new-note', { secret: note.secret }]} title={note.text}><Icon size={13} aria-hidden="true" /> {note.secret ? 'New note: a secret' : 'New note'}</span>

<style>
  .new-note {
    display: inline-flex;
    align-items: center;
    gap: var(--s1);
    padding-inline: var(--s2);
    border-radius: var(--round-full);
    background: var(--paper);
    color: var(--paper-ink);
    box-shadow: inset 0 0 0 1px var(--line-strong);
    font-weight: 500;
  }
  .secret {
    background: #f6e2b0;
  }
</style>
