<script lang="ts">
  import { Answer } from '../lib/api/answer.svelte';
  import { bundled } from '../lib/bundled.svelte';
  import { casts } from '../lib/casts.svelte';
  import { type SavedFile, worldFiles } from '../lib/editor/requests';
  import { keepUnsaved } from '../lib/editor/unsaved';
  import { heading } from '../lib/heading';
  import { router } from '../lib/router.svelte';
  import { setPageTitle } from '../lib/title.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import DraftList from '../parts/drafting/DraftList.svelte';
  import DraftProgress from '../parts/drafting/DraftProgress.svelte';
  import MadeWorld from '../parts/editor/MadeWorld.svelte';
  import NewWorldForm from '../parts/editor/NewWorldForm.svelte';
  import NoNewWorlds from '../parts/editor/NoNewWorlds.svelte';
  import '../parts/editor/editor.css';

  const files = new Answer(() => worldFiles.list());
  let made = $state.raw<SavedFile | null>(null);

  const draft = $derived(router.query.get('draft'));
  const originals = $derived([...new Map([...(worlds.all ?? []), ...bundled.all].map((world) => [world.name, world])).values()]);

  async function onmade(file: SavedFile): Promise<void> {
    // A removed or replaced world may have had the same name.
    keepUnsaved(file.world.name, null);
    await worlds.changed({ hasNewPictures: true });
    casts.forget();
    made = file;
  }

  bundled.watch();
  setPageTitle(() => [draft ? 'Draft' : 'New world']);
</script>

<div class="page editor-stack">
  {#if draft}
    {#key draft}<DraftProgress name={draft} />{/key}
  {:else if made}
    <MadeWorld {made} />
  {:else}
    <h1 class="page-title" {@attach heading()}>New world</h1>
    {#if files.value?.canCreate === false}
      <NoNewWorlds />
    {:else}
      <DraftList />
      <NewWorldForm {originals} copy={router.query.get('copy')} {onmade} />
    {/if}
  {/if}
</div>

<style>
  .page {
    max-width: 44rem;
  }
</style>
