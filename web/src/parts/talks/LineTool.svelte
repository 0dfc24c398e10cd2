<script lang="ts">
  import type { Component } from 'svelte';

  interface Props {
    Icon: Component<{ size: number; 'aria-hidden': 'true' }>;
    label: string;
    onclick: (button: HTMLElement) => unknown;
    isOff?: boolean;
    /** Only its icon is shown. */
    isPlain?: boolean;
    /** Whether the form that it opens is shown. */
    isExpanded?: boolean;
  }
  let { Icon, label, onclick, isOff = false, isPlain = false, isExpanded }: Props = $props();
</script>

<!--
  Uses aria-disabled, because a disabled button would lose the focus while the answer is written.
-->
<button type="button" title={isPlain ? label : undefined} aria-disabled={isOff} aria-expanded={isExpanded} onclick={({ currentTarget }) => isOff || onclick(currentTarget)}>
  <Icon size={15} aria-hidden="true" /><span class={{ 'hidden-text': isPlain }}>{label}</span>
</button>

<style>
  button {
    position: relative;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s1);
    min-height: 2rem;
    padding-inline: var(--s2);
    border-radius: var(--round-s);
    color: var(--ink);
  }
  button:hover {
    background: color-mix(in srgb, var(--ink) 8%, transparent);
  }
  button[aria-disabled='true'] {
    cursor: not-allowed;
    opacity: 0.45;
  }
</style>
