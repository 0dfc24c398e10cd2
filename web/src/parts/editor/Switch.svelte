<script lang="ts">
  import { getForms } from '../../lib/editor/forms.svelte';
  import Labelled from './Labelled.svelte';

  // A key that is true or false.
  let { pointer, label, hint }: { pointer: string; label: string; hint?: string } = $props();

  const forms = getForms();
  const isOn = $derived((forms.value(pointer) ?? forms.hint(pointer).fallback) === true);
</script>

<Labelled {pointer} label={null} ownLabel={label} {hint}>
  {#snippet children(control)}
    <label class="editor-switch">
      <input {...control} type="checkbox" role="switch" bind:checked={() => isOn, (now) => forms.draft.set(pointer, now)} />{label}
    </label>
  {/snippet}
</Labelled>
