<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Span } from '../../lib/markdown/blocks';
  import Spans from './Spans.svelte';

  interface Props {
    summary: readonly Span[];
    isOpen: boolean;
    onchange: (isOpen: boolean) => void;
    tabindex: number;
    children: Snippet;
  }
  let { summary, isOpen, onchange, tabindex, children }: Props = $props();

  let label: HTMLElement | undefined = $state();
  /** A derived value changes only when its result does, so a growing answer can't undo a press. */
  const open = $derived(isOpen);

  function toggled({ currentTarget }: { currentTarget: HTMLDetailsElement }): void {
    if (currentTarget.open === open) return;
    onchange(currentTarget.open);
    // A talk scrolls to its end when it gets longer, which would push the start of a long fold out of view.
    requestAnimationFrame(() => requestAnimationFrame(() => label?.scrollIntoView({ block: 'nearest' })));
  }
</script>

<details dir="auto" {open} ontoggle={toggled}>
  <summary bind:this={label} {tabindex}><Spans spans={summary} {tabindex} /></summary>
  {@render children()}
</details>

<style>
  details {
    padding: var(--s1) var(--s3);
    border: 1px solid color-mix(in srgb, currentColor 20%, transparent);
    border-radius: var(--round-s);
  }
  details > :global(:not(summary)) {
    margin-block: 0.4em;
  }
  summary {
    font-weight: 600;
    cursor: pointer;
  }
</style>
