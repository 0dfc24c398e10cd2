<script lang="ts">
  import LifeBuoy from '@lucide/svelte/icons/life-buoy';
  import type { Snippet } from 'svelte';
  import HelpText from './HelpText.svelte';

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
  <HelpText {text} />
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
</style>
