<script lang="ts">
  import { importer, type ImportResult } from '../../lib/characters/importer.svelte';
  import { count, plural } from '../../lib/format';
  import Fold from '../Fold.svelte';

  const { results, waiting, isRunning, obstacle } = $derived(importer());
  const total = $derived(results.length + waiting.length);

  const having = (wanted: ImportResult['outcome']): ImportResult[] => results.filter(({ outcome }) => outcome === wanted);

  /** A large collection has the same note for many files. */
  function pathsByNote(some: readonly ImportResult[]): Map<string, string[]> {
    const grouped = new Map<string, string[]>();
    for (const { path, notes } of some) {
      for (const note of notes.length > 0 ? notes : ['']) grouped.set(note, [...(grouped.get(note) ?? []), path]);
    }
    return grouped;
  }
</script>

{#snippet group(title: string, some: readonly ImportResult[], isOpen = false)}
  {#if some.length > 0}
    <Fold {title} aside={plural(some.length, 'file')} {isOpen}>
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <ul class="notes" tabindex="0" aria-label={title}>
        {#each pathsByNote(some) as [note, paths] (note)}<li><p>{note}</p><p class="soft">{paths.join(', ')}</p></li>{/each}
      </ul>
    </Fold>
  {/if}
{/snippet}

{#if total > 0}
  <section aria-label="Import">
    <div class="head">
      <p role="status">
        {#if isRunning}
          Importing {plural(total, 'file')}. Keep this tab open.
        {:else}
          Imported {plural(having('added').length, 'character')}.
          {#if waiting.length > 0}Still waiting: {count(waiting.length)}.{:else if having('added').length > 0}Only you can talk with these characters, until you change that.{/if}
        {/if}
      </p>
      {#if waiting.length > 0}
        <button type="button" class="button small" onclick={() => (isRunning ? importer().stop() : importer().run())}>{isRunning ? 'Pause' : 'Continue'}</button>
      {/if}
      {#if !isRunning}<button type="button" class="button small" onclick={() => importer().clear()}>{waiting.length > 0 ? 'Leave out the rest' : 'Done'}</button>{/if}
    </div>
    {#if obstacle}<p class="failure" role="alert">{obstacle}</p>{/if}
    {#if isRunning}
      <progress aria-label="Files that are done" value={results.length} max={total}></progress>
    {:else}
      <div>
        {@render group('Not imported', having('failed'), true)}
        {@render group('Already here', having('known'))}
        {@render group('Left out, because they are plain pictures or other files', having('skipped'))}
        {@render group('Imported, with parts that Parlor doesn’t use', having('added').filter(({ notes }) => notes.length > 0))}
      </div>
    {/if}
  </section>
{/if}

<style>
  section,
  .notes {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
  }
  section {
    padding: var(--s3) var(--s4);
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
  }
  .head p {
    flex: 1 1 14rem;
  }
  .notes {
    max-height: 16rem;
    overflow-y: auto;
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  progress {
    width: 100%;
    accent-color: var(--brass);
  }
</style>
