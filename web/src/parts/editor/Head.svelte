<script lang="ts">
  import Play from '@lucide/svelte/icons/play';
  import { casts } from '../../lib/casts.svelte';
  import type { Draft } from '../../lib/editor/draft.svelte';
  import { sentence } from '../../lib/editor/requests';
  import { heading } from '../../lib/heading';
  import { worlds } from '../../lib/worlds.svelte';
  import DraftNote from '../drafting/DraftNote.svelte';
  import ConfirmConsequences from './ConfirmConsequences.svelte';
  import ConflictSheet from './ConflictSheet.svelte';
  import FileTools from './FileTools.svelte';
  import TrialSheet from './TrialSheet.svelte';

  // The editor's title, its buttons, and what has become of saving.
  let { draft }: { draft: Draft } = $props();

  let open = $state<'trial' | 'conflict' | null>(null);
  const world = $derived(draft.saved.world);
  const status = $derived.by(() => {
    if (draft.isSaving) return 'Saving …';
    if (draft.unsaved) return 'Unsaved changes';
    return world.running ? 'Saved' : 'Saved; the world is closed';
  });

  async function save(saving = draft.save()): Promise<void> {
    if (open === 'conflict') open = null;
    if (await saving) {
      await worlds.changed({ hasNewPictures: true });
      casts.forget();
    } else if (draft.theirs) {
      open = 'conflict';
    }
  }

  /** A field that holds no number, such as "8k", has not reached the text, so saving would drop it. */
  function saveTyped(): void {
    const unreadable = [...document.querySelectorAll('input')].find(({ validity }) => validity.badInput);
    if (unreadable) unreadable.reportValidity();
    else void save();
  }

  function discard(): void {
    open = null;
    draft.discard();
  }

  function onkeydown(event: KeyboardEvent): void {
    if (event.key.toLowerCase() !== 's' || !(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey) return;
    event.preventDefault();
    saveTyped();
  }
</script>

<svelte:window {onkeydown} />

<div class="top">
  <div class="titles">
    <h1 class="two-lines" {@attach heading()}>Edit {world.title}</h1>
    <p class={['status', { unsaved: draft.unsaved }]} role="status">{status}</p>
  </div>
  <button type="button" class="button" disabled={!draft.isReady} onclick={() => (open = 'trial')}><Play size={16} aria-hidden="true" />Try it</button>
  <button type="button" class="button primary" aria-keyshortcuts="Control+S Meta+S" onclick={saveTyped}>Save</button>
  {#if world.own}<DraftNote world={world.name} />{/if}

  {#if draft.theirs}
    <p class="note" role="alert">
      Somebody else has changed the file. Your text is kept, but not saved.
      <button type="button" class="button small" onclick={() => (open = 'conflict')}>Compare and choose</button>
    </p>
  {:else if draft.saveFailure}
    <p class="note" role="alert">{draft.saveFailure}</p>
  {:else if world.problem && !draft.unsaved}
    <p class="note"><span class="two-lines">The saved file can’t be used{world.running ? ', so an earlier version still runs' : ''}. {sentence(world.problem)}</span></p>
  {/if}
  {#if draft.dropped}
    <p class="note" role="alert">{draft.dropped} <button type="button" class="button small" onclick={() => (draft.dropped = null)}>Dismiss</button></p>
  {/if}
</div>
<div class="tools"><FileTools {draft} save={() => save()} /></div>

{#if open === 'trial'}
  <TrialSheet onclose={() => (open = null)} />
{:else if open === 'conflict' && draft.theirs}
  <ConflictSheet own={draft.text} theirs={draft.theirs.text} onoverwrite={() => save(draft.overwrite())} ondiscard={discard} onclose={() => (open = null)} />
{:else if draft.awaitsConsent}
  <ConfirmConsequences {draft} onsave={() => save(draft.save(true))} onclose={() => (draft.awaitsConsent = false)} />
{/if}

<style>
  .top {
    grid-area: top;
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto auto;
    align-items: center;
    gap: var(--s2);
    padding: var(--s3) var(--gutter) var(--s2);
    background: var(--ground);
  }
  .titles {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    column-gap: var(--s4);
  }
  h1 {
    font-size: var(--text-xl);
    line-height: 1.2;
    letter-spacing: -0.01em;
  }
  .status {
    color: var(--ink-soft);
    font-size: var(--text-s);
  }
  .unsaved {
    color: var(--ink);
    font-weight: 500;
  }
  .note {
    grid-column: 1 / -1;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s2);
    padding: var(--s2) var(--s3);
    background: var(--velvet-soft);
    border-left: 3px solid var(--velvet);
    border-radius: var(--round-s);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .tools {
    grid-area: tools;
    display: grid;
    align-items: center;
    justify-content: end;
    padding-inline: var(--gutter);
    background: var(--ground);
    border-bottom: 1px solid var(--line);
  }
  @media (width <= 60rem) {
    .top {
      padding-top: var(--s2);
    }
    .titles {
      display: block;
    }
    h1 {
      font-size: var(--text-l);
    }
    .status {
      font-size: var(--text-xs);
    }
    .tools {
      justify-content: start;
      padding-bottom: var(--s2);
      border-bottom: 0;
    }
  }
  @media (width <= 60rem) and (height > 36rem) {
    .top {
      position: sticky;
      top: calc(var(--header) + var(--away));
      z-index: 2;
    }
  }
</style>
