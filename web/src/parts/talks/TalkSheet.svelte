<script lang="ts">
  import { untrack } from 'svelte';
  import { describeError } from '../../lib/api/plain';
  import { lengthLimit } from '../../lib/length-limit';
  import { me } from '../../lib/me.svelte';
  import { to } from '../../lib/route';
  import { keepsApart } from '../../lib/talks/apart';
  import { ChatTalk } from '../../lib/talks/chat.svelte';
  import { type AnyTalk, type Company, isStory, charactersOf } from '../../lib/talks/company';
  import { DATE_CHARS_MAX, type DetailChanges, formatDate, NOTE_CHARS_MAX, parseDate, TITLE_CHARS_MAX } from '../../lib/talks/details';
  import { talkList } from '../../lib/talks/list.svelte';
  import Sheet from '../Sheet.svelte';
  import CardButton from './CardButton.svelte';
  import ChatChoices from './ChatChoices.svelte';
  import TalkDownloads from './TalkDownloads.svelte';

  /** The settings that the owner can change for a talk. */
  let { talk, company, onclose }: { talk: AnyTalk; company: Company; onclose: () => void } = $props();

  const id = $derived(talk instanceof ChatTalk ? talk.session : talk.id);
  // The list knows the title that a chat got from its first line.
  const before = untrack(() => ({
    title: talkList().all.find((one) => one.id === id)?.title ?? talk.details?.title ?? '',
    note: talk.details?.note ?? '',
    replyLength: talk.details?.reply_length ?? 'auto',
    date: talk.details?.date ?? '',
    story: isStory(talk, company),
    separate: talk.details ? talk.details.separate === true : talk instanceof ChatTalk && keepsApart(talk.account, talk.character) === true,
  }));

  let title = $state(before.title);
  let note = $state(before.note);
  let replyLength = $state(before.replyLength);
  let date = $state(parseDate(before.date));
  let story = $state(before.story);
  let separate = $state(before.separate);
  let failure = $state<string | null>(null);

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const changes: DetailChanges = {};
    if (title !== before.title) changes.title = title;
    if (note !== before.note) changes.note = note;
    if (replyLength !== before.replyLength) changes.reply_length = replyLength;
    if (story !== before.story) changes.story = story;
    if (separate !== before.separate) changes.separate = separate;
    if (formatDate(date) !== before.date) changes.date = formatDate(date);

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
  <div class="cards">
    {#each charactersOf(talk, company) as { character }, index (index)}{#if character}<CardButton {character} hasWords />{/if}{/each}
  </div>
  <form onsubmit={save}>
    <div>
      <label class="label" for="talk-about">Title of the talk</label>
      <input id="talk-about" class="field" dir="auto" required={before.title !== ''} {@attach lengthLimit(title, TITLE_CHARS_MAX)} autocomplete="off" bind:value={title} />
    </div>
    <div>
      <label class="label" for="talk-note">Author’s note</label>
      <textarea id="talk-note" class="field" dir="auto" rows="3" {@attach lengthLimit(note, NOTE_CHARS_MAX)} placeholder={me.account?.defaultNote ?? 'It is raining, and the last train has left.'} aria-describedby="talk-note-about" bind:value={note}></textarea>
      <p id="talk-note-about" class="soft">
        {company.world?.model === null ? 'The note needs a language model, and none is connected.' : 'Characters keep the note in mind for every answer, in this talk only.'}
        {#if !me.isGuest}Without one, a card gets <a href={to.you()}>your note for all stories</a>.{/if}
      </p>
    </div>
    <div>
      <label class="label" for="talk-kind">Story or real life</label>
      <select id="talk-kind" class="field" aria-describedby="talk-kind-about" bind:value={story}>
        <option value={true}>A story</option>
        <option value={false}>Real life</option>
      </select>
      <p id="talk-kind-about" class="soft">
        {story ? 'Deaths and dangers count as fiction. Help still appears if somebody plainly says that they are in danger.' : 'Characters take grief and danger seriously, and help appears when somebody may need it.'}
      </p>
    </div>
    <label class="apart"><input type="checkbox" bind:checked={separate} /> Keep it apart: it has its own notebook, recalls no other talk, and is recalled in none</label>
    <div class="options">
      <div>
        <label class="label" for="talk-length">Length of answers</label>
        <select id="talk-length" class="field" bind:value={replyLength}>
          <option value="auto">The character’s own</option>
          <option value="short">Short</option>
          <option value="medium">Medium</option>
          <option value="long">Long</option>
        </select>
      </div>
      <div>
        <label class="label" for="talk-date">Date in the story</label>
        <select id="talk-date" class="field" aria-describedby="talk-options-about" bind:value={date.kind}>
          <option value="">The world’s date</option>
          <option value="real">The real date</option>
          <option value="none">No date</option>
          <option value="day">A calendar day</option>
          <option value="words">In your own words</option>
        </select>
        {#if date.kind === 'day'}
          <input class="field" type="date" aria-label="The day" required max="9999-12-31" bind:value={date.day} />
        {:else if date.kind === 'words'}
          <input class="field" aria-label="The date in your own words" dir="auto" required {@attach lengthLimit(date.words, DATE_CHARS_MAX)} autocomplete="off" placeholder="the third day of Frost" bind:value={date.words} />
        {/if}
      </div>
      <p id="talk-options-about" class="soft">
        {company.world?.model === null ? 'The length and the date also need a language model.' : 'A character from a role-play card is told no date unless you choose one.'}
      </p>
    </div>
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    <button type="submit" class="button">Save</button>
  </form>
  {#if talk instanceof ChatTalk}
    <ChatChoices {talk} {company} />
  {:else}
    <section>
      <h3>As a file</h3>
      <TalkDownloads id={talk.id} />
      <p class="soft">The file has what you heard. To import it, open a chat with one of its characters, and press ⋯ there.</p>
    </section>
  {/if}
</Sheet>

<style>
  .cards {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
    margin-bottom: var(--s3);
  }
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
  }
  section {
    display: grid;
    gap: var(--s2);
    margin-top: var(--s5);
    padding-top: var(--s4);
    border-top: 1px solid var(--line);
  }
  h3 {
    font-size: var(--text-m);
  }
  .apart {
    display: flex;
    align-items: center;
    gap: var(--s2);
    min-height: 2rem;
    accent-color: var(--action);
  }
  .options {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s3);
  }
  .options > div {
    flex: 1 1 11rem;
    min-width: 0;
  }
  .options p {
    flex-basis: 100%;
    margin-top: calc(-1 * var(--s2));
  }
  select + input {
    margin-top: var(--s2);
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
</style>
