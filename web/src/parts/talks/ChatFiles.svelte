<script lang="ts">
  import { describe } from '../../lib/api/client';
  import { plural } from '../../lib/format';
  import { me } from '../../lib/me.svelte';
  import { to } from '../../lib/route';
  import type { ChatTalk } from '../../lib/talks/chat.svelte';
  import { talkList } from '../../lib/talks/list.svelte';
  import { sessions } from '../../lib/talks/sessions';
  import FileField from '../you/FileField.svelte';

  /** Downloads this chat, or imports another one with its character, who is called `name`. */
  let { talk, name }: { talk: ChatTalk; name: string } = $props();

  let isBusy = $state(false);
  let failure = $state<string | null>(null);
  let imported = $state.raw<Awaited<ReturnType<typeof sessions.import>> | null>(null);

  async function bring([file]: File[]): Promise<void> {
    if (!file || isBusy) return;
    isBusy = true;
    failure = imported = null;
    try {
      imported = await sessions.import(talk.character, file);
      void talkList().load();
    } catch (error) {
      failure = `${file.name} was not imported: ${describe(error)}`;
    } finally {
      isBusy = false;
    }
  }
</script>

{#if talk.session !== null}
  <div class="row">
    <a class="button small" href="/me/sessions/{talk.session}/export" download>Download this chat</a>
    <a class="button small" href="/me/sessions/{talk.session}/export?format=sillytavern" download>Download for SillyTavern</a>
  </div>
{/if}
{#if me.isGuest}
  <p class="soft">To import a chat, you need an account.</p>
{:else if talk.state !== 'ended'}
  <div>
    <label class="label" for="chat-file">Import a chat from Parlor or SillyTavern</label>
    <FileField id="chat-file" aria-describedby="chat-file-about" onfiles={bring} />
    <p id="chat-file-about" class="soft">It becomes a new talk, and {name} remembers what was said in it. For a group chat, import the cards of all its characters first.</p>
  </div>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <div role="status">
    {#if isBusy}
      <p>Importing …</p>
    {:else if imported}
      {#if imported.session}
        {@const { id, character_id, lines } = imported.session}
        <p>Imported {plural(lines, 'line')}. <a href={to.chatWith(character_id, id)}>Open the imported talk</a></p>
      {:else if imported.room}
        <p>Imported the group chat. <a href={to.room(imported.room.id)}>Open the imported talk</a></p>
      {/if}
      {#each imported.notes as note (note)}<p class="soft">{note}</p>{/each}
    {/if}
  </div>
{/if}

<style>
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  p {
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .failure {
    color: var(--velvet);
  }
</style>
