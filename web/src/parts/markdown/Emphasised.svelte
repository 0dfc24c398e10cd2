<script lang="ts">
  import { type Phrase, phrasesOf } from '../../lib/markdown/emphasis';

  /** A line with its emphasis and without its comments, for views that don't load the Markdown parser. */
  let { text }: { text: string } = $props();
</script>

{#snippet all(phrases: readonly Phrase[])}
  {#each phrases as phrase}
    {#if typeof phrase === 'string'}
      {phrase}
    {:else if phrase.kind === 'em'}
      <em>{@render all(phrase.phrases)}</em>
    {:else}
      <strong>{@render all(phrase.phrases)}</strong>
    {/if}
  {/each}
{/snippet}

{@render all(phrasesOf(text))}
