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

  let question = $state.raw<{ file: File; estimate: ImportEstimate } | null>(null);
  let hasSummaries = $state(true);
  let isBusy = $state(false);
  let failure = $state<string | null>(null);
  let imported = $state.raw<Awaited<ReturnType<typeof sessions.import>> | null>(null);

  /** Runs a step of importing `file`, in place of whatever was shown before. */
  async function attempt(file: File, step: () => Promise<void>): Promise<void> {
    if (isBusy) return;
    isBusy = true;
    failure = imported = question = null;
    try {
      await step();
    } catch (error) {
      failure = `${file.name} was not imported: ${describe(error)}`;
    } finally {
      isBusy = false;
    }
  }

  async function store(file: File, summaries: boolean): Promise<void> {
    imported = await sessions.import(talk.character, file, summaries);
    hasSummaries = summaries;
    void talkList().load();
  }

  async function bring([file]: File[]): Promise<void> {
    if (!file) return;
    await attempt(file, async () => {
      const estimate = await sessions.estimateImport(talk.character, file);
      if (estimate.total.calls > UNASKED_CALLS_MAX) question = { file, estimate };
      else await store(file, true);
    });
  }

  /** `summaries` is null if the import is cancelled. */
  async function answer(summaries: boolean | null): Promise<void> {
    const file = question?.file;
    question = null;
    // The button that was pressed is gone.
    document.getElementById('chat-file')?.focus();
    if (file && summaries !== null) await attempt(file, () => store(file, summaries));
  }
</script>

{#if talk.session !== null}<TalkDownloads id={talk.session} />{/if}
{#if me.isGuest}
  <p class="soft">To import a talk, you need an account.</p>
{:else if talk.state !== 'ended'}
  <div>
    <label class="label" for="chat-file">Import a talk from Parlor or SillyTavern</label>
    <FileField id="chat-file" aria-describedby="chat-file-about" onfiles={bring} />
    <p id="chat-file-about" class="soft">It becomes a new talk, and {name} remembers what was said in it. For a group, import the cards of all its characters first.</p>
  </div>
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
  p {
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
</style>
