<script lang="ts">
  import { describe } from '../../../lib/api/client';
  import { plural } from '../../../lib/format';
  import { type LoreEntry, uploadLorebook } from '../../../lib/you/card';
  import Fold from '../../Fold.svelte';
  import FileField from '../FileField.svelte';
  import TextField from './TextField.svelte';

  let { entries = $bindable() }: { entries: LoreEntry[] } = $props();

  /** The entry that was just added, which starts open. */
  let added = $state.raw<LoreEntry | undefined>();
  let attached = $state.raw<string[]>([]);
  let failure = $state<string | null>(null);
  let adder: HTMLButtonElement | undefined = $state();

  const titleOf = ({ name, keys }: LoreEntry): string => name.trim() || keys.join(', ').trim() || 'An entry without a title';

  function add(): void {
    entries.push({ name: '', keys: [], content: '', enabled: true, constant: false, settings: '' });
    added = entries.at(-1);
  }

  function remove(index: number): void {
    entries.splice(index, 1);
    adder?.focus();
  }

  async function attach([file]: File[]): Promise<void> {
    if (!file) return;
    failure = null;
    attached = [];
    try {
      const found = await uploadLorebook(file);
      entries.push(...found.entries);
      attached = [`Added from ${file.name}: ${plural(found.entries.length, 'entry', 'entries')}.`, ...found.warnings.map((warning) => `Note: ${warning}.`)];
    } catch (error) {
      failure = `${file.name} can’t be used. ${describe(error)}`;
    }
  }
</script>

<p class="soft">The model is told an entry when one of its keys occurs in the latest lines.</p>
<div class="entries">
  {#each entries as entry, index (entry)}
    <Fold title={titleOf(entry)} aside={entry.enabled ? (entry.constant ? 'always' : '') : 'off'} isOpen={entry === added}>
      <TextField label="Title" rows={1} bind:value={entry.name} />
      <TextField label="Keys, one on each line" rows={2} bind:value={() => entry.keys.join('\n'), (typed) => (entry.keys = typed.split('\n'))} />
      <TextField label="What the model is told" rows={5} bind:value={entry.content} />
      <label><input type="checkbox" bind:checked={entry.enabled} /> Use this entry</label>
      <label><input type="checkbox" bind:checked={entry.constant} /> Use it always, without a key</label>
      <button type="button" class="button small" onclick={() => remove(index)}>Remove this entry</button>
    </Fold>
  {/each}
</div>
<button bind:this={adder} type="button" class="button small" onclick={add}>Add an entry</button>
<div>
  <label class="label" for="lorebook-file">Attach a lorebook from a file</label>
  <FileField id="lorebook-file" onfiles={attach} />
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <div class="soft" role="status">{#each attached as sentence, index (index)}<p>{sentence}</p>{/each}</div>
</div>

<style>
  .entries {
    padding-left: var(--s4);
  }
  p {
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  input[type='checkbox'] {
    accent-color: var(--brass);
  }
  .failure {
    color: var(--velvet);
  }
</style>
