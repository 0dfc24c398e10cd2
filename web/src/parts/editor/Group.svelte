<script lang="ts">
  import type { Snippet } from 'svelte';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Problems from './Problems.svelte';

  // The fields of a table. It shows those of the table's problems that have no field.
  let { pointer, children }: { pointer: string; children: Snippet } = $props();

  const forms = getForms();
</script>

<div class="editor-stack" {@attach forms.place(pointer)}>
  <Problems problems={forms.problemsAt(pointer)} />
  {@render children()}
</div>
