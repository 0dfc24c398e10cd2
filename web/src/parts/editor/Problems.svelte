<script lang="ts">
  import { getForms } from '../../lib/editor/forms.svelte';
  import type { Problem } from '../../lib/editor/requests';

  let { problems, id }: { problems: readonly Problem[]; id?: string } = $props();

  const forms = getForms();
</script>

{#if problems.length > 0}
  <div {id} class="problems">
    {#each problems as problem}<p class="editor-failure">{forms.describe(problem).join(' ')}</p>{/each}
  </div>
{/if}

<style>
  .problems {
    margin-top: var(--s1);
  }
</style>
