<script lang="ts">
  import Pencil from '@lucide/svelte/icons/pencil';
  import Pin from '@lucide/svelte/icons/pin';
  import PinOff from '@lucide/svelte/icons/pin-off';
  import Trash2 from '@lucide/svelte/icons/trash-2';
  import { tick } from 'svelte';
  import { Answer } from '../../../lib/api/answer.svelte';
  import { describeError } from '../../../lib/api/plain';
  import { me } from '../../../lib/me.svelte';
  import type { Acquaintance } from '../../../lib/talks/acquaintance.svelte';
  import { type Entry, inOrder } from '../../../lib/talks/notebook';
  import Confirm from '../../Confirm.svelte';
  import LineTool from '../LineTool.svelte';
  import Correction from './Correction.svelte';
  import EntryWords from './EntryWords.svelte';

  interface Props {
    acquaintance: Acquaintance;
    name: string;
    onchange: () => void;
    onleave: () => void;
  }
  let { acquaintance, name, onchange, onleave }: Props = $props();

  const ENTRIES_AT_ONCE = 8;
  const SUMMARY = 'summary';

  let added = $state('');
  let typed = $state('');
  let searched = $state('');
  let shownMax = $state(ENTRIES_AT_ONCE);
  /** The id of the entry that is being corrected, or `SUMMARY`. */
  let corrected = $state<string | null>(null);
  let toForget = $state.raw<Entry | 'everything' | null>(null);
  let status = $state('');
  let failure = $state<string | null>(null);

  const { notebook } = $derived(acquaintance);
  const memory = new Answer(() => acquaintance.read(), { keeps: true });
  const found = new Answer(() => (searched === '' ? null : notebook.search(searched)), { keeps: true });
  const entries = $derived(searched === '' ? inOrder(memory.value?.entries ?? []) : found.value);
  const isOwn = $derived(memory.value?.talk_id !== undefined);
  const trouble = $derived(failure ?? memory.failure ?? found.failure);

  async function change(request: Promise<unknown>, done: string): Promise<void> {
    status = '';
    failure = null;
    await request;
    status = done;
    memory.again();
    found.again();
    onchange();
  }

  const showFailure = (error: unknown): string => (failure = describeError(error));

  function pin(entry: Entry): void {
    const pinned = !entry.pinned;
    change(notebook.change(entry, { pinned }), pinned ? `${name} has this in mind whenever no other person listens.` : 'Unpinned.').catch(showFailure);
  }

  function add(event: SubmitEvent): void {
    event.preventDefault();
    change(notebook.add(added), `${name} will remember this.`).then(() => (added = typed = searched = ''), showFailure);
  }

  function search(event: SubmitEvent): void {
    event.preventDefault();
    searched = typed.trim();
  }

  async function closeCorrection(): Promise<void> {
    const row = document.getElementById(`entry-${corrected}`);
    corrected = null;
    await tick();
    row?.querySelector('button')?.focus();
  }
</script>

<section>
  <h3 id="memory-title">What {name} remembers{isOwn ? ' in this talk' : ''}</h3>
  {#if memory.value?.lasting === false && !isOwn}
    <p class="soft">Nothing beyond one talk: this world keeps no memory of people.</p>
  {:else if memory.value}
    {const summary = $derived(memory.value.text)}
    <form onsubmit={add}>
      <input class="field" aria-label="Something to remember" placeholder="Something to remember" dir="auto" required autocomplete="off" bind:value={added} />
      <button type="submit" class="button">Add</button>
    </form>
    <p class="soft" role="status">{status || (isOwn ? 'This talk has a notebook of its own, and recalls none of your other talks.' : 'Other lines from your talks are also recalled when they are relevant.')}</p>
    {#if summary !== '' && searched === ''}
      <div class="entry" id="entry-{SUMMARY}">
        {#if corrected === SUMMARY}
          <Correction text={summary} mayBeEmpty save={(text) => change(notebook.correctSummary(text), 'Corrected.')} onclose={closeCorrection} />
        {:else}
          <p class="speech summary" dir="auto">{summary}</p>
          <div class="tools"><LineTool Icon={Pencil} label="Correct the summary" onclick={() => (corrected = SUMMARY)} /></div>
        {/if}
      </div>
    {/if}
    {#if entries?.length === 0}
      <p class="soft">{searched === '' ? 'Nothing yet.' : 'Nothing matches these words.'}</p>
    {:else if entries}
      <ul aria-labelledby="memory-title">
        {#each entries.slice(0, shownMax) as entry (entry.id)}
          <li class={['entry', { pinned: entry.pinned }]} id="entry-{entry.id}">
            {#if corrected === entry.id}
              <Correction text={entry.text} save={(text) => change(notebook.change(entry, { text }), 'Corrected.')} onclose={closeCorrection} />
            {:else}
              <EntryWords {entry} {name} character={acquaintance.id} {onleave} />
              <div class="tools">
                <LineTool Icon={Pencil} label="Correct" onclick={() => (corrected = entry.id)} />
                <LineTool Icon={entry.pinned ? PinOff : Pin} label={entry.pinned ? 'Unpin' : 'Pin'} onclick={() => pin(entry)} />
                <LineTool Icon={Trash2} label="Forget" onclick={() => (toForget = entry)} />
              </div>
            {/if}
          </li>
        {/each}
      </ul>
      {#if entries.length > shownMax}<button type="button" class="button small" onclick={() => (shownMax *= 4)}>Show more</button>{/if}
    {/if}
    <form onsubmit={search}>
      <input class="field" type="search" aria-label="Search all that is remembered" placeholder="Search all of it" dir="auto" bind:value={typed} oninput={({ currentTarget }) => currentTarget.value === '' && (searched = '')} />
      <button type="submit" class="button">Search</button>
    </form>
    <p class="soft">{name} counts the days in your time zone, {me.account?.zone ?? 'UTC'}.</p>
    <button type="button" class="button failure" onclick={() => (toForget = 'everything')}>Forget everything</button>
  {/if}
  {#if trouble}<p class="failure" role="alert" {@attach (told) => told.scrollIntoView({ block: 'nearest' })}>{trouble}</p>{/if}
</section>

{#if toForget === 'everything'}
  <Confirm
    title="Should {name} forget everything?"
    text={isOwn
      ? 'All that was said in this talk is forgotten, with what you have added and pinned here, and this can’t be undone. The talk stays for you to read, and your other talks aren’t affected.'
      : 'All that was said in your talks is forgotten, with what you have added and pinned, and this can’t be undone. The talks stay for you to read. Stories that you keep apart aren’t affected.'}
    verb="Forget everything"
    drop={() => change(notebook.forget(), isOwn ? `${name} has forgotten this talk so far.` : `${name} has forgotten you. Your talks are still here.`)}
    onclose={() => (toForget = null)}
  />
{:else if toForget}
  {const entry = $derived(toForget)}
  <Confirm
    title="Should {name} forget this?"
    text={entry.talk_id === null ? 'It is deleted from their memory.' : 'The character no longer sees the line, or the answers that repeat it. They stay in their talk until you delete them there.'}
    verb="Forget it"
    drop={() => change(notebook.delete(entry), 'Forgotten.')}
    onclose={() => (toForget = null)}
  />
{/if}

<style>
  section,
  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
  }
  section > button {
    justify-self: start;
  }
  h3 {
    font-size: var(--text-m);
    font-weight: 600;
    overflow-wrap: anywhere;
  }
  p {
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  form {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  input {
    flex: 1 1 8rem;
    min-width: 0;
  }
  .entry {
    padding-left: var(--s3);
    border-left: 4px solid var(--line);
  }
  .pinned {
    border-color: var(--brass-bright);
  }
  .summary {
    font-size: var(--text-m);
    white-space: pre-wrap;
  }
  .tools {
    display: flex;
    flex-wrap: wrap;
    margin-left: calc(-1 * var(--s2));
    font-size: var(--text-s);
  }
</style>
