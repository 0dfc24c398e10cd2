<script lang="ts">
  import type { CharacterEdit } from '../../lib/characters/edit.svelte';
  import { FIELD_LABELS, textOfField } from '../../lib/characters/versions';
  import Quoted from './Quoted.svelte';

  let { edit }: { edit: CharacterEdit } = $props();

  const changed = $derived(edit.changedElsewhere?.map((field) => FIELD_LABELS[field]).join(', '));
</script>

<section tabindex="-1" aria-label="Changes from elsewhere" {@attach (section) => section.focus()}>
  <p role="alert">
    <strong>Not saved yet.</strong> This character was changed in another tab or on another device{changed ? ` (${changed})` : ''}.
    {edit.clashes.length > 0 ? 'Choose what to keep, and save again.' : 'The form now combines that with your changes. Check it, and save again.'}
  </p>
  {#each edit.clashes as field (field)}
    <Quoted label="{FIELD_LABELS[field]}, as saved there" text={textOfField(field, edit.base, edit.fields)} />
    <Quoted label="Yours" text={textOfField(field, edit.fields, edit.base)} />
    <div role="group" aria-label="Choose a version: {FIELD_LABELS[field]}">
      <button type="button" class="button small" onclick={() => edit.settle(field, false)}>Keep mine</button>
      <button type="button" class="button small" onclick={() => edit.settle(field, true)}>Take the other</button>
    </div>
  {/each}
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
    padding: var(--s3);
    background: var(--velvet-soft);
    border-left: 3px solid var(--velvet);
    outline: none;
  }
</style>
