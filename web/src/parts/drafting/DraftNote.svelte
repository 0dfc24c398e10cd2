<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import { costOf, drafts, plainOf } from '../../lib/editor/drafting';
  import { draftPath } from '../../lib/editor/paths';
  import { plural } from '../../lib/format';

  // In the editor of a drafted world: what the draft has cost, and the way to its parts.
  let { world }: { world: string } = $props();

  const all = new Answer(() => drafts.list());
  const draft = $derived(all.value?.items.find(({ name }) => name === world));
</script>

{#if draft}
  {const plain = $derived(plainOf(draft))}
  <p class="soft">
    Drafted with {costOf(draft.spent)}{plain > 0 ? `, and plain fallbacks in ${plural(plain, 'part')}` : ''}.
    <a href={draftPath(world)}>Redo or lock its parts</a>
  </p>
{/if}

<style>
  p {
    grid-column: 1 / -1;
    font-size: var(--text-xs);
  }
  a {
    text-decoration: underline;
    text-underline-offset: 0.2em;
  }
</style>
