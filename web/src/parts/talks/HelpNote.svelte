<script lang="ts">
  import LifeBuoy from '@lucide/svelte/icons/life-buoy';
  import type { Snippet } from 'svelte';
  import { linked } from '../../lib/talks/links';

  interface Props {
    /** Where to get help, in the user's language. */
    text: string;
    /** Content shown below the text. */
    children?: Snippet | undefined;
  }
  let { text, children }: Props = $props();
</script>

<aside class="note" aria-label="Help">
  <LifeBuoy size={22} aria-hidden="true" />
  <p dir="auto">
    {#each linked(text) as part, n (n)}
      {#if part.href}<a href={part.href} target={part.href.startsWith('https') ? '_blank' : undefined} rel="noreferrer">{part.text}</a>{:else}{part.text}{/if}
    {/each}
  </p>
  {#if children}<div class="below">{@render children()}</div>{/if}
</aside>

<style>
  .note {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s3);
    max-width: 38rem;
    padding: var(--s3) var(--s4);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-m);
    background: var(--wall-high);
    line-height: 1.5;
    text-wrap: pretty;
  }
  .below {
    grid-column: 2;
  }
  a {
    font-weight: 600;
    white-space: nowrap;
  }
</style>
