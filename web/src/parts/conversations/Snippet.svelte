<script lang="ts">
  import type { Mark } from '../../lib/api/questions';
  import { marked } from '../../lib/conversations/snippet';

  let { text, marks }: { text: string; marks: readonly Mark[] } = $props();
</script>

{#each marked(text, marks) as part, i (i)}{#if part.hit}<mark>{part.text}</mark>{:else}{part.text}{/if}{/each}

<style>
  mark {
    background: color-mix(in srgb, var(--brass-bright) 38%, transparent);
    color: inherit;
    padding-inline: 1px;
  }
</style>
