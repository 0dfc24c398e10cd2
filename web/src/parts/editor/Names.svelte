<script lang="ts">
  import { asList } from '../../lib/editor/document';
  import { getForms, type Option } from '../../lib/editor/forms.svelte';
  import Adder from './Adder.svelte';
  import Chips from './Chips.svelte';
  import Labelled from './Labelled.svelte';

  // A key that lists characters, places or facts.

  interface Props {
    pointer: string;
    label: string;
    options: readonly Option[];
    /** For a key whose absence means everybody: the label of that choice. An emptied list then stays, and means nobody. */
    everybody?: string;
    hint?: string;
  }
  let { pointer, label, options, everybody, hint }: Props = $props();

  const forms = getForms();
  const isForAll = $derived(everybody !== undefined && forms.value(pointer) === undefined);
  const listed = $derived(asList(forms.value(pointer)).map(String));

  const means = ({ value, also }: Option, word: string): boolean => value === word || (also?.includes(word) ?? false);
  const labels = $derived(listed.map((word) => options.find((option) => means(option, word))?.label ?? word));
  const others = $derived(options.filter((option) => !listed.some((word) => means(option, word))));

  const write = (list: readonly string[]): void => forms.draft.set(pointer, list.length > 0 || everybody ? list : undefined);
</script>

{#if everybody}
  <label class="editor-switch">
    <input type="checkbox" role="switch" bind:checked={() => isForAll, (now) => forms.draft.set(pointer, now ? undefined : [])} />{everybody}
  </label>
{/if}
{#if !isForAll}
  <Labelled {pointer} {label} {hint}>
    {#snippet children(control)}
      <Chips {labels} onremove={(index) => write(listed.toSpliced(index, 1))} />
      <Adder {...control} options={others} action="Add to {label}" onadd={(value) => write([...listed, value])} />
    {/snippet}
  </Labelled>
{/if}
