<script lang="ts">
  import Pencil from '@lucide/svelte/icons/pencil';
  import { Answer } from '../../lib/api/answer.svelte';
  import { editorPath, newWorldPath } from '../../lib/editor/paths';
  import { worldFiles } from '../../lib/editor/requests';

  // Leads the operator from a world to its editor. A bundled world has no file, so it is copied instead.
  let { world }: { world: string } = $props();

  const files = new Answer(() => worldFiles.list());
</script>

{#if files.value?.items.some(({ name }) => name === world)}
  <a class="button small" href={editorPath(world)}><Pencil size={16} aria-hidden="true" />Edit</a>
{:else if files.value?.canCreate}
  <a class="button small" href={newWorldPath(world)}>Make a copy</a>
{/if}
