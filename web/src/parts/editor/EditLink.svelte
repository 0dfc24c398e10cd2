<script lang="ts">
  import Pencil from '@lucide/svelte/icons/pencil';
  import { Answer } from '../../lib/api/answer.svelte';
  import { editorPath, newWorldPath } from '../../lib/editor/paths';
  import { worldFiles } from '../../lib/editor/requests';
  import { unsavedOf } from '../../lib/editor/unsaved';

  // Leads the operator from a world to its editor. A bundled world has no file, so it is copied instead.
  let { world }: { world: string } = $props();

  const files = new Answer(() => worldFiles.list());
  const file = $derived(files.value?.items.find(({ name }) => name === world));
</script>

{#if file}
  <a class="button" href={editorPath(world)}><Pencil size={16} aria-hidden="true" />Edit</a>
  {#if file.problem}<p>Its file can’t be used{file.running ? ', so an earlier version still runs' : ''}. Press Edit to see why.</p>{/if}
  {#if unsavedOf(world)}<p>It has unsaved changes in this tab.</p>{/if}
{:else if files.value?.canCreate}
  <a class="button" href={newWorldPath(world)}>Make a copy</a>
{/if}
