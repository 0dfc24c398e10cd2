<script lang="ts">
  import { untrack } from 'svelte';
  import type { Attachment } from 'svelte/attachments';
  import { splitAtCommas } from '../../../lib/characters/lore';
  import { isSame } from '../../../lib/editor/document';
  import TextField from './TextField.svelte';

  // A list that is typed with commas. Its items are shown one by one, so that it is clear how it was split.
  interface Props {
    label: string;
    about?: string;
    items: string[];
    limit?: Attachment<HTMLTextAreaElement>;
  }
  let { label, about, items = $bindable(), limit }: Props = $props();

  let known = untrack(() => [...items]);
  let typed = $state<string | null>(null);

  const text = $derived(typed !== null && isSame(splitAtCommas(typed, known), items) ? typed : items.join(', '));

  function type(now: string): void {
    // An item with a comma is split like any other once it has been changed.
    known = splitAtCommas(now, known);
    typed = now;
    items = known;
  }
</script>

<div>
  <TextField label="{label}, separated by commas" {about} {limit} rows={1} bind:value={() => text, type} />
  <p aria-hidden="true">{#each items as item}<bdi>{item}</bdi>{/each}</p>
</div>

<style>
  p {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s1);
  }
  bdi {
    padding-inline: var(--s2);
    background: var(--panel-deep);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    font-size: var(--text-xs);
    overflow-wrap: anywhere;
  }
</style>
