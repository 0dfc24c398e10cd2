<script lang="ts">
  import { onMount } from 'svelte';
  import { type CardResult, importCard } from '../../../lib/you/card';

  /** Imports the files one after the other. Closing the sheet stops that. */
  let { files, onclose }: { files: File[]; onclose: () => void } = $props();

  let results = $state.raw<CardResult[]>([]);
  let status: HTMLElement | undefined = $state();
  let isClosed = false;

  const isDone = $derived(results.length === files.length);
  const made = $derived(results.filter(({ isMade }) => isMade).length);

  onMount(() => {
    status?.focus();
    void importAll();
    return () => (isClosed = true);
  });

  async function importAll(): Promise<void> {
    for (const file of files) {
      if (isClosed) return;
      const result = await importCard(file);
      results = [...results, result];
    }
  }
</script>

<div class="several">
  <p bind:this={status} role="status" tabindex="-1">
    {isDone ? `Imported ${made} of ${files.length} files. Only you can talk with these characters, until you change that.` : `Importing file ${results.length + 1} of ${files.length} …`}
  </p>
  <ul class="results">
    {#each results as { file, isMade, words, warnings }, index (index)}
      <li>
        <p class="name">{file}</p>
        <p class:failure={!isMade}>{words}</p>
        {#each warnings as warning, at (at)}<p class="soft">Note: {warning}.</p>{/each}
      </li>
    {/each}
  </ul>
  <button type="button" class="button" class:primary={isDone} onclick={onclose}>{isDone ? 'Done' : 'Stop'}</button>
</div>

<style>
  .several,
  .results {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
  }
  [role='status'] {
    outline: none;
  }
  li {
    padding-top: var(--s3);
    border-top: 1px solid var(--line);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .name {
    font-weight: 500;
  }
  .failure {
    color: var(--velvet);
  }
  .button {
    justify-self: start;
  }
</style>
