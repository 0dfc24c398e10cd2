<script lang="ts">
  import { untrack } from 'svelte';
  import { readTyped } from '../../lib/markdown/blocks';
  import { foldsFor, handOverFolds } from '../../lib/markdown/folds';
  import { GrowingText } from '../../lib/markdown/growing';
  import { paced } from '../../lib/markdown/paced.svelte';
  import Blocks from '../markdown/Blocks.svelte';
  import Spans from '../markdown/Spans.svelte';

  interface Props {
    text: string;
    /** A character's words are Markdown; a person's stay as typed. */
    isAnswer: boolean;
    /**
     * The text is still streaming in. Screen readers get it once it is complete, so until then
     * nothing in it is a tab stop.
     */
    isGrowing?: boolean;
  }
  let { text, isAnswer, isGrowing = false }: Props = $props();

  const growing = new GrowingText();
  const shown = paced(
    () => text,
    () => isGrowing,
  );
  const shownText = $derived(shown.text);
  const blocks = $derived(growing.blocksOf(shownText, isGrowing));

  const folds = untrack(() => foldsFor(text));
  $effect(() => {
    if (isGrowing) handOverFolds(shownText, folds);
  });
</script>

{#if isAnswer}<Blocks {blocks} {folds} tabindex={isGrowing ? -1 : 0} />{:else}<Spans spans={readTyped(text)} />{/if}
