<script lang="ts">
  import type { Mark } from '../../lib/api/questions';
  import { marked, visibleParts } from '../../lib/conversations/snippet';

  /** `text` is the server's excerpt of `line`. */
  let { line, text, marks }: { line: string; text: string; marks: readonly Mark[] } = $props();
</script>

{#each visibleParts(line, marked(text, marks)) as part, i (i)}{#if part.hit}<mark>{part.text}</mark>{:else}{part.text}{/if}{/each}

<style>
  mark {
    background: color-mix(in srgb, var(--brass-bright) 38%, transparent);
    color: inherit;
    padding-inline: 1px;
  }
</style>
