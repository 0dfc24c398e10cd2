<script lang="ts">
  import { untrack } from 'svelte';
  import { describe } from '../../../lib/api/client';
  import { blankEntry, entryHolds, tokensOf } from '../../../lib/characters/lore';
  import { plural, count } from '../../../lib/format';
  import { type LoreEntry, uploadLorebook } from '../../../lib/characters/card';
  import ConfirmButton from '../../ConfirmButton.svelte';
  import Fold from '../../Fold.svelte';
  import FileField from '../../you/FileField.svelte';
  import ListField from './ListField.svelte';
  import LoreOptions from './LoreOptions.svelte';
  import TextField from './TextField.svelte';

  let { entries = $bindable() }: { entries: LoreEntry[] } = $props();

  const PAGE = 30;
  const ENTRIES_MAX = 2_000;

  let typed = $state('');
  let shownMax = $state(PAGE);
  /** The entry that was just added, which starts open. */
  let added = $state.raw<LoreEntry | undefined>();
  let attached = $state.raw<string[]>([]);
  let failure = $state<string | null>(null);
  let adder: HTMLButtonElement | undefined = $state();

  // An entry stays in the list while it is edited, even if it no longer matches.
  const found = $derived.by(() => {
    const all = [...entries];
    return typed.trim() === '' ? all : untrack(() => all.filter((entry) => entry === added || entryHolds(entry, typed)));
  });
  const shown = $derived(found.filter((entry, at) => at < shownMax || entry === added));
  const used = $derived(entries.filter(({ enabled }) => enabled));

  const tokensIn = (some: readonly LoreEntry[]): number => some.reduce((sum, { content }) => sum + tokensOf(content), 0);
  const asideOf = (entry: LoreEntry): string => `${!entry.enabled ? 'off' : entry.constant ? 'always' : plural(entry.keys.length, 'key')} · ${plural(tokensIn([entry]), 'token')}`;
  const wordsOf = ({ keys, content }: LoreEntry): string => `${keys.join()}\n${content}`.replace(/\s+/g, ' ').trim();
  const titleOf = ({ name, keys }: LoreEntry): string => name.trim() || keys.join(', ').trim() || 'An entry without a title';

  function add(): void {
    entries.push(blankEntry());
    added = entries.at(-1);
  }

  function remove(entry: LoreEntry): void {
    entries.splice(entries.indexOf(entry), 1);
    // The question has to close first, because it holds the focus.
    setTimeout(() => adder?.focus());
  }

  async function attach([file]: File[]): Promise<void> {
    if (!file) return;
    failure = null;
    attached = [];
    try {
      const book = await uploadLorebook(file);
      const known = new Set(entries.map(wordsOf));
      const fresh = book.entries.filter((entry) => !known.has(wordsOf(entry)));
      if (entries.length + fresh.length > ENTRIES_MAX) throw new Error(`A lorebook has at most ${count(ENTRIES_MAX)} entries: remove some first.`);
      entries.push(...fresh);
      attached = [`Added from ${file.name}: ${plural(fresh.length, 'entry', 'entries')}.`, ...book.warnings.map((warning) => `Note: ${warning}.`)];
      if (fresh.length < book.entries.length) attached = [...attached, `Already in this lorebook: ${count(book.entries.length - fresh.length)}.`];
    } catch (error) {
      failure = `${file.name} can’t be used. ${describe(error)}`;
    }
  }
</script>

<p class="soft">The model is told an entry when one of its keys occurs in the latest lines.</p>
{#if entries.length > 0}
  <p class="soft figure">About {plural(tokensIn(used), 'token')} in all, of which {count(tokensIn(used.filter(({ constant }) => constant)))} are always sent.</p>
  <input class="field" type="search" dir="auto" autocomplete="off" aria-label="Find an entry" placeholder="Find an entry by its title, keys or text" bind:value={typed} onkeydown={(event) => event.key === 'Enter' && event.preventDefault()} />
  {#if typed !== ''}<p class="soft" role="status">{plural(found.length, 'entry', 'entries')} found</p>{/if}
{/if}
<div class="entries">
  {#each shown as entry (entry)}
    <Fold title={titleOf(entry)} aside={asideOf(entry)} isOpen={entry === added}>
      <TextField label="Title" rows={1} bind:value={entry.name} />
      <ListField label="Keys" about="A key between slashes, such as /apples?/i, is a regular expression." bind:items={entry.keys} />
      <TextField label="What the model is told" rows={5} bind:value={entry.content} />
      <label><input type="checkbox" bind:checked={entry.enabled} /> Use this entry</label>
      <label><input type="checkbox" bind:checked={entry.constant} /> Use it always, without a key</label>
      {#if entry.options}<LoreOptions bind:options={entry.options} />{/if}
      <ConfirmButton
        asks={wordsOf(entry) !== ''}
        question={{ title: 'Remove this entry?', text: `“${titleOf(entry)}” is taken out. The card changes when you save.`, verb: 'Remove' }}
        drop={() => remove(entry)}>Remove this entry</ConfirmButton>
    </Fold>
  {/each}
</div>
{#if found.length > shown.length}
  <button type="button" class="button small" onclick={() => (shownMax += PAGE)}>Show more of the other {count(found.length - shown.length)}</button>
{/if}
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
</style>
