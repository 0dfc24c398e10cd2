<script lang="ts">
  import { isPassing } from '../lib/api/client';
  import { sentence, worldFiles } from '../lib/editor/requests';
  import { unsavedOf } from '../lib/editor/unsaved';
  import { to } from '../lib/route';
  import Editor from '../parts/editor/Editor.svelte';
  import Notice from '../parts/Notice.svelte';

  let { world }: { world: string } = $props();

  const load = (name: string) => Promise.all([worldFiles.read(name), worldFiles.schema()]);
  const name = $derived(world);
  let loading = $derived(load(name));
  /** The world whose solution the operator has agreed to see. */
  let revealed = $state<string | null>(null);
</script>

{#await loading}
  <p class="soft waiting" role="status">One moment …</p>
{:then [file, schema]}
  {#if file.world.hidesSolution && revealed !== name}
    <Notice level={1} title="The editor shows the solution" text="{file.world.title} is a mystery whose solution is hidden, so that you can play it.">
      {#if file.world.running}<a class="button primary" href={to.world(name)}>Play it first</a>{/if}
      <button type="button" class="button" onclick={() => (revealed = name)}>Show it to me</button>
    </Notice>
  {:else}
    {#key file}<Editor {file} {schema} />{/key}
  {/if}
{:catch error}
  <Notice level={1} title="This world can’t be edited" text="{sentence(error)}{unsavedOf(name) ? ' Your unsaved changes are kept in this tab.' : ''}">
    {#if isPassing(error)}<button type="button" class="button primary" onclick={() => (loading = load(name))}>Try again</button>{/if}
    <a class="button" href={to.home()}>See all worlds</a>
  </Notice>
{/await}
