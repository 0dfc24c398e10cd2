<script lang="ts">
  import { getForms } from '../../lib/editor/forms.svelte';
  import Labelled from './Labelled.svelte';

  // A key that is true, false or missing. `none` is the label of the last choice.
  let { pointer, label, none }: { pointer: string; label: string; none: string } = $props();

  const forms = getForms();
  const chosen = $derived.by(() => {
    const value = forms.value(pointer);
    return typeof value === 'boolean' ? value : null;
  });
</script>

<Labelled {pointer} {label} hint="">
  {#snippet children(control)}
    <select {...control} class="field" bind:value={() => chosen, (now) => forms.draft.set(pointer, now ?? undefined)}>
      <option value={null}>{none}</option>
      <option value={true}>Yes</option>
      <option value={false}>No</option>
    </select>
  {/snippet}
</Labelled>
