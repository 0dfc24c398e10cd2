<script lang="ts">
  import { type Problem, sentence } from '../../lib/editor/requests';

  let { problems, id }: { problems: readonly Problem[]; id?: string } = $props();
</script>

{#if problems.length > 0}
  <div {id} class="problems">
    {#each problems as { message, help }}<p class="editor-failure">{sentence(message)} {help ? sentence(help) : ''}</p>{/each}
  </div>
{/if}

<style>
  .problems {
    margin-top: var(--s1);
  }
</style>
