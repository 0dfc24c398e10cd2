<script lang="ts">
  import type { Snippet } from 'svelte';

  /** A section that opens on request. Its content exists only while it is open, because there may be hundreds. */
  let { title, aside = '', isOpen = $bindable(false), children }: { title: string; aside?: string; isOpen?: boolean; children: Snippet } = $props();
</script>

<details bind:open={isOpen}>
  <summary><bdi>{title}</bdi>{#if aside}<span class="soft">{aside}</span>{/if}</summary>
  {#if isOpen}<div class="content">{@render children()}</div>{/if}
</details>

<style>
  details {
    border-top: 1px solid var(--line);
  }
  summary {
    padding-block: var(--s3);
    font-weight: 500;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  summary::marker {
    color: var(--brass);
  }
  span {
    margin-left: var(--s2);
    font-size: var(--text-s);
    font-weight: 400;
  }
  .content {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
    padding-bottom: var(--s4);
  }
  .content > :global(.button) {
    justify-self: start;
  }
</style>
