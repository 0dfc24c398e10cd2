<script lang="ts">
  import { linked } from '../../lib/talks/links';

  /** Where to get help, in the user's language. Its numbers and sites become links. */
  let { text }: { text: string } = $props();
</script>

<p dir="auto">
  {#each linked(text) as part, n (n)}
    {#if part.href}<a href={part.href} target={part.href.startsWith('https') ? '_blank' : undefined} rel="noreferrer">{part.text}</a>{:else}{part.text}{/if}
  {/each}
</p>

<style>
  a {
    font-weight: 600;
    white-space: nowrap;
  }
</style>
