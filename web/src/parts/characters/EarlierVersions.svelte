<script lang="ts">
  import { readEditable } from '../../lib/characters/card';
  import type { CharacterEdit } from '../../lib/characters/edit.svelte';
  import { FIELD_LABELS, textOfField, differences, fieldsOf } from '../../lib/characters/versions';
  import { sentence } from '../../lib/editor/requests';
  import { moment } from '../../lib/figures';
  import { plural } from '../../lib/format';
  import ConfirmButton from '../ConfirmButton.svelte';
  import Fold from '../Fold.svelte';
  import Quoted from './Quoted.svelte';

  let { id, edit, onrestore }: { id: string; edit: CharacterEdit; onrestore: (version: number) => void } = $props();
</script>

<Fold title="Earlier versions" aside={plural(edit.earlier.length, 'version')}>
  <p class="soft">The last five are kept, unless your cards need the room.</p>
  {#each edit.earlier as { version, saved_at }, index (version)}
    <Fold title="Saved {moment(saved_at, Date.now())}" aside={index === 0 ? 'the previous one' : ''} isOpen={index === 0}>
      {#await readEditable(id, version)}
        <p class="soft" role="status">One moment …</p>
      {:then earlier}
        {const fields = $derived({ ...fieldsOf(earlier), visibility: edit.base.visibility })}
        {#each differences(fields, edit.base) as field (field)}
          <Quoted label="{FIELD_LABELS[field]}, as it was" text={textOfField(field, fields, edit.base)} />
        {:else}
          <p class="soft">Its texts are the same as now.</p>
        {/each}
        {#if earlier.has_other_picture}<p class="soft">Its picture is different.</p>{/if}
        <ConfirmButton
          question={{ title: 'Bring back this version?', text: `It replaces the present one, which is kept as an earlier version.${edit.isChanged ? ' Your unsaved changes are deleted.' : ''}`, verb: 'Bring it back' }}
          drop={() => onrestore(version)}>Bring back this version</ConfirmButton>
      {:catch error}
        <p role="alert">{sentence(error)}</p>
      {/await}
    </Fold>
  {/each}
</Fold>

<style>
  p {
    font-size: var(--text-s);
  }
</style>
