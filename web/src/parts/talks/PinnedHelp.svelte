<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronUp from '@lucide/svelte/icons/chevron-up';
  import LifeBuoy from '@lucide/svelte/icons/life-buoy';
  import type { AnyTalk } from '../../lib/talks/company';
  import type { HelpNoteSpan } from '../../lib/talks/notes';
  import FalseAlarm from './FalseAlarm.svelte';
  import HelpText from './HelpText.svelte';

  let { talk, help }: { talk: AnyTalk; help: HelpNoteSpan | null } = $props();

  /** The alarm whose help was folded away. The help of a new one is open again. */
  let folded = $state<string | null>(null);
  const isFolded = $derived(help !== null && help.since === folded);

  function toggle(): void {
    folded = isFolded ? null : (help?.since ?? null);
  }
</script>

<div class={['pinned', { shown: help !== null }]} aria-live="polite">
  {#if help}
    <aside aria-label="Where to get help now">
      <button type="button" class={isFolded ? 'bar' : 'icon-button fold'} aria-expanded={!isFolded} title={isFolded ? undefined : 'Fold the numbers away'} onclick={toggle}>
        {#if isFolded}
          <LifeBuoy size={18} aria-hidden="true" /> Show the numbers to call <ChevronUp size={18} aria-hidden="true" />
        {:else}
          <ChevronDown size={20} aria-hidden="true" /><span class="hidden-text">Fold the numbers away</span>
        {/if}
      </button>
      {#if !isFolded}
        <HelpText text={help.text} />
        <div class="dismissal"><FalseAlarm {talk} /></div>
      {/if}
    </aside>
  {/if}
</div>

<style>
  .shown {
    position: relative;
    overflow-y: auto;
    padding-inline: clamp(var(--s3), 2vw, var(--s5));
    border-top: 2px solid var(--velvet);
    background: var(--wall-high);
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
  }
  aside {
    max-width: 46rem;
    margin-inline: auto;
    padding-block: var(--s2);
    font-size: var(--text-s);
    line-height: 1.45;
  }
  .fold {
    float: inline-end;
  }
  .bar {
    display: flex;
    align-items: center;
    gap: var(--s2);
    width: 100%;
    min-height: 1.75rem;
    font-weight: 600;
  }
  .dismissal {
    margin-top: var(--s2);
  }
</style>
