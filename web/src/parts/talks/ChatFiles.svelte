<script lang="ts">
  import { describe } from '../../lib/api/client';
  import { plural } from '../../lib/format';
  import { me } from '../../lib/me.svelte';
  import { to } from '../../lib/route';
  import type { ChatTalk } from '../../lib/talks/chat.svelte';
  import { talkList } from '../../lib/talks/list.svelte';
  import { type ImportEstimate, sessions } from '../../lib/talks/sessions';
  import FileField from '../you/FileField.svelte';
  import ImportQuestion from './ImportQuestion.svelte';
  import TalkDownloads from './TalkDownloads.svelte';

  /** Downloads this chat, or imports another one with its character, who is called `name`. */
  let { talk, name }: { talk: ChatTalk; name: string } = $props();

  /** So few calls cost about as much as the next answers do. */
  const UNASKED_CALLS_MAX = 2;

  /** The file of which the user has yet to say whether it is a story of its own. */
  let chosen = $state.raw<File | null>(null);
  let question = $state.raw<{ file: File; separate: boolean; estimate: ImportEstimate } | null>(null);
  let hasSummaries = $state(true);
  let isBusy = $state(false);
  let failure = $state<string | null>(null);
  let imported = $state.raw<Awaited<ReturnType<typeof sessions.import>> | null>(null);

  /** Runs a step of importing `file`, in place of whatever was shown before. */
  async function attempt(file: File, step: () => Promise<void>): Promise<void> {
    if (isBusy) return;
    isBusy = true;
    failure = imported = question = chosen = null;
    try {
      await step();
    } catch (error) {
      failure = `${file.name} was not imported: ${describe(error)}`;
    } finally {
      isBusy = false;
    }
  }

  async function store(file: File, separate: boolean, summaries: boolean): Promise<void> {
    // SillyTavern keeps a chat's title only as the name of its file.
    const title = /^(.+)\.jsonl$/i.exec(file.name)?.[1];
    imported = await sessions.import(talk.character, file, { separate, summaries, ...(title ? { title } : {}) });
    hasSummaries = summaries;
    void talkList().load();
  }

  function choose([file]: File[]): void {
    if (!file || isBusy) return;
    failure = imported = question = null;
    chosen = file;
  }

  async function bring(file: File, separate: boolean): Promise<void> {
    focusField();
    await attempt(file, async () => {
      const estimate = await sessions.estimateImport(talk.character, file, separate);
      if (estimate.total.calls > UNASKED_CALLS_MAX) question = { file, separate, estimate };
      else await store(file, separate, true);
    });
  }

  /** `summaries` is null if the import is cancelled. */
  async function answer(summaries: boolean | null): Promise<void> {
    const asked = question;
    question = null;
    focusField();
    if (asked && summaries !== null) await attempt(asked.file, () => store(asked.file, asked.separate, summaries));
  }

  /** The button that was pressed is about to disappear. */
  function focusField(): void {
    document.getElementById('chat-file')?.focus();
  }
</script>

{#if talk.session !== null}<TalkDownloads id={talk.session} />{/if}
{#if me.isGuest}
  <p class="soft">To import a talk, you need an account.</p>
{:else if talk.state !== 'ended'}
  <div>
    <label class="label" for="chat-file">Import a talk from Parlor or SillyTavern</label>
    <FileField id="chat-file" aria-describedby="chat-file-about" onfiles={choose} />
    <p id="chat-file-about" class="soft">It becomes a new talk. For a group, import the cards of all its characters first.</p>
  </div>
  {#if chosen}
    {const file = $derived(chosen)}
    <div class="kinds" role="group" aria-labelledby="import-kind" {@attach (group) => group.querySelector('button')?.focus()}>
      <p id="import-kind"><strong>Is {file.name} a story of its own, or should {name} remember it in your other talks?</strong></p>
      <button type="button" class="button small" onclick={() => bring(file, true)}>A story of its own</button>
      <button type="button" class="button small" onclick={() => bring(file, false)}>Remember it everywhere</button>
    </div>
  {/if}
  {#if question}<ImportQuestion fileName={question.file.name} estimate={question.estimate} {name} onanswer={answer} />{/if}
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <div role="status">
    {#if isBusy}
      <p>Importing …</p>
    {:else if imported}
      {#if imported.session}
        {const { id, character_id, lines } = $derived(imported.session)}
        <p>Imported {plural(lines, 'line')}. <a href={to.chatWith(character_id, id)}>Open the imported talk</a></p>
      {:else if imported.room}
        <p>Imported the group as a table. <a href={to.room(imported.room.id)}>Open the imported talk</a></p>
      {/if}
      {#if !hasSummaries}<p class="soft">Its lines will not be summarised.</p>{/if}
      {#each imported.notes as note (note)}<p class="soft">{note}</p>{/each}
    {/if}
  </div>
{/if}

<style>
  .kinds {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  .kinds p {
    flex-basis: 100%;
  }
  p {
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
</style>
