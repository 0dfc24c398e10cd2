<script lang="ts">
  import type { Draft } from '../../lib/editor/draft.svelte';
  import { download } from '../../lib/editor/files';
  import { sentence, worldFiles } from '../../lib/editor/requests';
  import { keepUnsaved } from '../../lib/editor/unsaved';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import Confirm from '../Confirm.svelte';
  import Sheet from '../Sheet.svelte';
  import VersionsSheet from './VersionsSheet.svelte';

  // What is done with the file as a whole, apart from saving it.
  let { draft, save }: { draft: Draft; save: () => void } = $props();

  let open = $state<'versions' | 'download' | 'discard' | 'remove' | null>(null);
  let obstacle = $state<string | null>(null);
  const world = $derived(draft.saved.world);

  const onclose = (): void => {
    open = null;
  };

  function restore(text: string): void {
    onclose();
    draft.replace(text);
    save();
  }

  async function downloadWorld(): Promise<void> {
    const packed = await worldFiles.archive(world.name);
    download(packed.file, `${world.name}.world.zip`);
    obstacle = packed.obstacle;
  }

  async function remove(): Promise<void> {
    const { name } = world;
    await worldFiles.remove(name);
    await worlds.changed();
    router.go(to.home());
    keepUnsaved(name, null);
  }
</script>

<div class="tools">
  {#if worlds.named(world.name)}<a href={to.world(world.name)}>Go there</a>{/if}
  <button type="button" onclick={() => (open = 'versions')}>Earlier versions</button>
  <button type="button" onclick={() => (open = 'download')}>Download</button>
  {#if world.own}<button type="button" onclick={() => (open = 'remove')}>Remove</button>{/if}
  <button type="button" disabled={!draft.unsaved} onclick={() => (open = 'discard')}>Discard</button>
</div>

{#if open === 'versions'}
  <VersionsSheet {draft} onrestore={restore} {onclose} />
{:else if open === 'download'}
  <Confirm
    title="Download {world.title}"
    text="The file holds the saved version with its cards and pictures, and can be uploaded on another server.{draft.unsaved ? ' Your unsaved changes are not in it.' : ''}"
    verb="Download"
    isHarmless
    drop={downloadWorld}
    {onclose}
  />
{:else if open === 'discard'}
  <Confirm title="Discard your changes?" text="The editor goes back to the saved version." verb="Discard" drop={async () => draft.discard()} {onclose} />
{:else if open === 'remove'}
  <Confirm
    title="Remove {world.title}?"
    text="It is closed, and its files are moved aside in the server’s data directory. People keep their own characters. Other talks in it stay stored, and go on if you upload the world again."
    verb="Remove"
    drop={remove}
    {onclose}
  />
{:else if obstacle}
  <Sheet title="It is downloaded" about="It can’t be uploaded as it is." onclose={() => (obstacle = null)}><p>{sentence(obstacle)}</p></Sheet>
{/if}

<style>
  .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    column-gap: var(--s4);
    font-size: var(--text-s);
  }
  a,
  button {
    padding-block: var(--s1);
    text-decoration: underline var(--line-strong);
    text-underline-offset: 0.2em;
  }
  button:hover:enabled {
    text-decoration-color: currentColor;
  }
  @media (width <= 46rem) {
    .tools {
      column-gap: 0.625rem;
      font-size: var(--text-xs);
    }
  }
</style>
