<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import type { ImportPlan } from '../../lib/characters/steps';
  import { tally } from '../../lib/characters/tally';
  import type { TavernFolder } from '../../lib/characters/tavern/folder';
  import { TavernMove } from '../../lib/characters/tavern/move';
  import { plural } from '../../lib/format';
  import Sheet from '../Sheet.svelte';

  /** Shows what SillyTavern's folder holds, before anything is sent. There is one of `folders` for each of its users. */
  let { folders, onimport, onclose }: { folders: readonly TavernFolder[]; onimport: (plan: ImportPlan) => void; onclose: () => void } = $props();

  let chosen = $state(0);

  const folder = $derived(folders[chosen]);
  const move = new Answer(() => (folder ? TavernMove.plan(folder) : null));
</script>

<Sheet title="Move in from SillyTavern" about="All of it stays private to you." {onclose}>
  <div class="question">
    {#if folders.length > 1}
      <div>
        <label class="label" for="tavern-user">Whose folder</label>
        <select id="tavern-user" class="field" bind:value={chosen}>
          {#each folders as { path }, index (path)}<option value={index}>{path || 'The files that you dropped'}</option>{/each}
        </select>
      </div>
    {/if}
    <p role="status">
      {#if move.value}
        Found {tally(move.value.steps)}.
        {#if move.value.folder.lorebooks.size > 0}Of the folder’s {plural(move.value.folder.lorebooks.size, 'lorebook')}, each card brings the one that it names.{/if}
      {:else if !move.failure}
        Reading the folder …
      {/if}
    </p>
    {#if move.failure}<p class="failure" role="alert">{move.failure}</p>{/if}
    <p class="soft">Nothing else leaves this browser, so your keys and settings stay here. Each chat stays a story of its own, and costs no model calls until you continue it.</p>
    <p class="soft">If you drop the folder again, only what is missing is added.</p>
    <div class="ways">
      <button type="button" class="button primary" disabled={move.value === null} onclick={() => move.value && onimport(move.value)}>Import</button>
      <button type="button" class="button" onclick={onclose}>Cancel</button>
    </div>
  </div>
</Sheet>

<style>
  .question {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
  }
  .soft {
    font-size: var(--text-s);
  }
  .ways {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
</style>
