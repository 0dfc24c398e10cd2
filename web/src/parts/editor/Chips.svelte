<script lang="ts">
  import X from '@lucide/svelte/icons/x';

  // Things that were chosen, each with a button that takes it out again.
  let { labels, onremove }: { labels: readonly string[]; onremove: (index: number) => void } = $props();
</script>

{#if labels.length > 0}
  <ul class="editor-row">
    {#each labels as label, index}
      <li>
        <span class="name">{label}</span>
        <button type="button" aria-label="Take out {label}" onclick={() => onremove(index)}><X size={14} aria-hidden="true" /></button>
      </li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    margin-bottom: var(--s2);
  }
  li {
    display: flex;
    align-items: center;
    padding-left: var(--s3);
    background: var(--panel-deep);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    font-size: var(--text-s);
  }
  button {
    display: grid;
    flex: none;
    place-items: center;
    width: 1.875rem;
    height: 1.875rem;
  }
</style>
