<script lang="ts">
  import type { Snippet } from 'svelte';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Labelled from './Labelled.svelte';

  // A mechanic, which is on while the file has its table. `children` are its fields.
  let { name, label, hint, children }: { name: string; label: string; hint: string; children?: Snippet } = $props();

  const forms = getForms();
  const pointer = $derived(`/mechanics/${name}`);
  const table = $derived(forms.value(pointer));

  /** The server keeps the table's lines as comments, and restores them. */
  const turn = (isOn: boolean): void => forms.draft.set(pointer, isOn ? {} : undefined);
</script>

<Labelled {pointer} label={null} ownLabel={label} hint="">
  {#snippet children(control)}
    <label class="editor-switch"><input {...control} type="checkbox" role="switch" bind:checked={() => table !== undefined, turn} />{label}</label>
    {@render details(`${control.id}-hint`)}
  {/snippet}
</Labelled>

{#snippet details(id: string)}
  <div class="details">
    <p class="editor-hint" {id}>{hint}</p>
    {#if table !== undefined && children}<div class="editor-pair">{@render children()}</div>{/if}
  </div>
{/snippet}

<style>
  .details {
    padding-left: calc(1.125rem + var(--s2));
  }
  p {
    margin-top: 0;
  }
  .editor-pair {
    margin-top: var(--s2);
  }
</style>
