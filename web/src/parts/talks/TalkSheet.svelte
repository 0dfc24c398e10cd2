<script lang="ts">
  import { untrack } from 'svelte';
  import { describeError } from '../../lib/api/plain';
  import { ChatTalk } from '../../lib/talks/chat.svelte';
  import type { AnyTalk, Company } from '../../lib/talks/company';
  import { NOTE_CHARS_MAX, TITLE_CHARS_MAX } from '../../lib/talks/details';
  import { talkList } from '../../lib/talks/list.svelte';
  import Sheet from '../Sheet.svelte';
  import ChatChoices from './ChatChoices.svelte';
  import PersonaButton from './PersonaButton.svelte';

  /** The settings that the owner can change for a talk. */
  let { talk, company, onclose }: { talk: AnyTalk; company: Company; onclose: () => void } = $props();

  const id = $derived(talk instanceof ChatTalk ? talk.session : talk.id);
  // The list knows the title that a chat got from its first line.
  const before = untrack(() => ({ title: talkList().all.find((one) => one.id === id)?.title ?? talk.details?.title ?? '', note: talk.details?.note ?? '' }));

  let title = $state(before.title);
  let note = $state(before.note);
  let failure = $state<string | null>(null);

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const changes = { ...(title === before.title ? {} : { title }), ...(note === before.note ? {} : { note }) };
    try {
      if (Object.keys(changes).length > 0) await talk.change(changes);
      if (id !== null && 'title' in changes) talkList().retitle(id, talk.details?.title ?? title);
      onclose();
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

<Sheet title="This talk" about={talk instanceof ChatTalk ? `With ${company.name}. Nobody else who signs in here reads it.` : 'The others at the table see its title, but not your note. The note shapes the answers to those who are here when you change it, and to later guests if you share the story.'} {onclose}>
  <PersonaButton {talk} hasWords />
  <form onsubmit={save}>
    <div>
      <label class="label" for="talk-about">What is it about?</label>
      <input id="talk-about" class="field" dir="auto" required={before.title !== ''} maxlength={TITLE_CHARS_MAX} autocomplete="off" bind:value={title} />
    </div>
    <div>
      <label class="label" for="talk-note">Author’s note</label>
      <textarea id="talk-note" class="field" dir="auto" rows="3" maxlength={NOTE_CHARS_MAX} placeholder="It is raining. Keep the answers short." aria-describedby="talk-note-about" bind:value={note}></textarea>
      <p id="talk-note-about" class="soft">
        {company.world?.model === null ? 'The note needs a language model, and none is connected.' : 'Characters keep the note in mind for every answer, in this talk only.'}
      </p>
    </div>
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    <button type="submit" class="button">Save</button>
  </form>
  {#if talk instanceof ChatTalk}<ChatChoices {talk} {company} />{/if}
</Sheet>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
  }
  textarea {
    padding-block: var(--s2);
  }
  p {
    font-size: var(--text-s);
  }
  .button {
    justify-self: start;
  }
  .failure {
    color: var(--velvet);
  }
</style>
