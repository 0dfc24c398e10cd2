<script lang="ts">
  import { importer } from '../../lib/characters/importer.svelte';
  import type { ImportResult } from '../../lib/characters/steps';
  import { tally } from '../../lib/characters/tally';
  import { count, plural } from '../../lib/format';
  import Fold from '../Fold.svelte';

  const { results, waiting, isRunning, isSlowed, obstacle } = $derived(importer());
  const total = $derived(results.length + waiting.length);

  const having = (wanted: ImportResult['outcome']): ImportResult[] => results.filter(({ outcome }) => outcome === wanted);
  const filesIn = (some: readonly ImportResult[]): number => some.reduce((sum, { files = 1 }) => sum + files, 0);

  /** A large collection has the same note for many files. */
  function pathsByNote(some: readonly ImportResult[]): Map<string, string[]> {
    const grouped = new Map<string, string[]>();
    for (const { path, notes } of some) {
      for (const note of notes.length > 0 ? notes : ['']) {
        const paths = grouped.get(note) ?? [];
        paths.push(path);
        grouped.set(note, paths);
      }
    }
    return grouped;
  }
</script>

{#snippet group(title: string, some: readonly ImportResult[], isOpen = false)}
  {#if some.length > 0}
    <Fold {title} aside={plural(filesIn(some), 'file')} {isOpen}>
      <ul class="notes" aria-label={title}>
        {#each pathsByNote(some) as [note, paths] (note)}
          <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
          <li><p>{note}</p><p class="soft paths" tabindex="0">{paths.join(', ')}</p></li>
        {/each}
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
          {#if isSlowed}This server takes only so many a minute, so it will take a while.{/if}
        {:else}
          {having('added').length > 0 ? `Imported ${tally(having('added'))}.` : 'Nothing new was imported.'}
          {#if waiting.length > 0}Still waiting: {count(waiting.length)}.{:else if having('added').length > 0}It is all private to you, until you change that.{/if}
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
      <p class="soft figure">{count(results.length)} done</p>
    {:else}
      <div>
        {@render group('Not imported', having('failed'), true)}
        {@render group('Already here', having('known'))}
        {@render group('Left out', having('skipped'))}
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
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  /* Half a line shows that there is more. */
  .paths {
    max-height: 6.5lh;
    overflow-y: auto;
  }
  progress {
    width: 100%;
    accent-color: var(--brass);
  }
</style>
