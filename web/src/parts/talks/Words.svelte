<script lang="ts">
  import { spansOf } from '../../lib/talks/marks';

  let { text }: { text: string } = $props();
</script>

{#each spansOf(text) as { text: part, mark }, at (at)}{#if mark === 'action'}<em>{part}</em>{:else if mark === 'stress'}<strong>{part}</strong>{:else}{part}{/if}{/each}

<style>
  em {
    font-style: italic;
    color: color-mix(in srgb, currentColor 78%, transparent);
  }
</style>
