<script lang="ts">
  import { plainText } from '../../lib/editor/draft.svelte';
  import { linesNotIn } from '../../lib/editor/text';
  import { plural } from '../../lib/format';
  import TextPane from './TextPane.svelte';

  // Another version of the file, with the lines marked that the text in the editor doesn't have.
  let { text, own, label }: { text: string; own: string; label: string } = $props();

  const other = $derived(plainText(text));
  const marks = $derived(new Map(linesNotIn(other, own).map((line) => [line, 'Your text doesn’t have this line.'])));
  const missing = $derived(linesNotIn(own, other).length);
</script>

<p class="editor-lead">It has {plural(marks.size, 'marked line')} that your text doesn’t have, and lacks {plural(missing, 'line')} of yours.</p>
<div>{#key other}<TextPane text={other} {label} {marks} />{/key}</div>

<style>
  div {
    height: max(12rem, 100dvh - 25rem);
  }
</style>
