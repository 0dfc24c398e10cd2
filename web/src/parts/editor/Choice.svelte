<script lang="ts">
  import { asText } from '../../lib/editor/document';
  import { getForms, type Option } from '../../lib/editor/forms.svelte';
  import Labelled from './Labelled.svelte';

  // A key that holds one of a few values.

  interface Props {
    pointer: string;
    label: string;
    options: readonly Option[];
    /** The label of the choice that removes the key. Without one, the schema's default is shown for a missing key. */
    none?: string;
    hint?: string;
  }
  let { pointer, label, options, none, hint }: Props = $props();

  const forms = getForms();
  const written = $derived(asText(forms.value(pointer) ?? (none ? '' : forms.hint(pointer).fallback)));
  const chosen = $derived(written === '' ? undefined : options.find(({ value, also }) => value === written || also?.includes(written)));
</script>

<Labelled {pointer} {label} {hint}>
  {#snippet children(control)}
    <select {...control} class="field" bind:value={() => chosen?.value ?? written, (now) => forms.draft.set(pointer, now || undefined)}>
      {#if none}<option value="">{none}</option>{/if}
      {#if written !== '' && !chosen}<option value={written}>{written}</option>{/if}
      {#each options as option}<option value={option.value}>{option.label}</option>{/each}
    </select>
  {/snippet}
</Labelled>
