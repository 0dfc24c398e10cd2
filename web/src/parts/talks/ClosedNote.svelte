<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import { describe } from '../../lib/api/client';
  import { bundled } from '../../lib/bundled.svelte';
  import { editorPath } from '../../lib/editor/paths';
  import { worldFiles } from '../../lib/editor/requests';
  import type { ClosedWorld } from '../../lib/talks/closed.svelte';
  import { worlds } from '../../lib/worlds.svelte';

  // Says that a world is closed, and how it is opened again.
  let { world }: { world: ClosedWorld } = $props();

  let isBusy = $state(false);
  let failure = $state<string | null>(null);

  const isOpenable = $derived(bundled.all.some(({ name }) => name === world.name));
  const files = new Answer(() => (worlds.isOperator ? worldFiles.list() : null));
  const hasFile = $derived(files.value?.items.some(({ name, problem }) => name === world.name && problem) ?? false);

  bundled.watch();

  async function open(): Promise<void> {
    if (isBusy) return;
    isBusy = true;
    failure = null;
    try {
      await bundled.open(world.name);
    } catch (error) {
      failure = describe(error);
    }
    isBusy = false;
  }
</script>

<div class="closed">
  <p>
    The world <bdi>{world.title}</bdi> is closed. Your talks there are kept.
    {#if !worlds.isOperator}
      Ask whoever runs this server to open it.
    {:else if bundled.isKnown && bundled.all.length === 0}
      To open it, name the world or its file when you start the server.
    {:else if !isOpenable && hasFile}
      Its file has a mistake: <a href={editorPath(world.name)}>correct it in the editor</a>.
    {:else if bundled.isKnown && !isOpenable && (files.value || files.failure)}
      To open it, name its file when you start the server, for example <code>parlor up {world.name}.toml</code>. If it was removed on the page, that file
      is under <code>own-worlds/.removed</code> in the data directory.
    {/if}
  </p>
  {#if isOpenable}<button type="button" class="button small" aria-busy={isBusy} onclick={open}>Open {world.title}</button>{/if}
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
</div>

<style>
  .closed {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2) var(--s4);
    font-size: var(--text-s);
    text-align: start;
    overflow-wrap: anywhere;
  }
</style>
