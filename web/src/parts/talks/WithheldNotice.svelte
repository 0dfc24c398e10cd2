<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import { plural } from '../../lib/format';
  import type { TalkLine } from '../../lib/talks/lines';

  /** Points to the answers that an edit has withheld outside the visible part of the talk. */
  let { lines, onshow, ondismiss }: { lines: readonly TalkLine[]; onshow: (id: string) => void; ondismiss: () => void } = $props();
</script>

<div class="place" aria-live="polite">
  {#if lines[0]}
    {const { id } = $derived(lines[0])}
    <div class="withheld-notice">
      <p>Characters no longer see {plural(lines.length, 'answer')} elsewhere in this talk.</p>
      <button type="button" class="button small" onclick={() => onshow(id)}>{lines.length === 1 ? 'Show it' : 'Show next'}</button>
      <button type="button" class="icon-button" aria-label="Dismiss" onclick={ondismiss}><X size={16} aria-hidden="true" /></button>
    </div>
  {/if}
</div>

<style>
  /* It is above the buttons that jump through the talk. */
  .place {
    position: absolute;
    inset: auto var(--s3) 3.25rem;
    width: fit-content;
    margin-inline: auto;
  }
  .withheld-notice {
    display: flex;
    align-items: center;
    gap: var(--s2);
    padding: var(--s1) var(--s1) var(--s1) var(--s3);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-m);
    background: var(--panel);
    box-shadow: var(--shadow);
    font-size: var(--text-s);
    /* The answers that are in view are acknowledged within a few frames. */
    animation: late 200ms steps(1, end);
  }
  button {
    flex: none;
  }
</style>
