<script lang="ts">
  import FileUp from '@lucide/svelte/icons/file-up';
  import { onMount, untrack } from 'svelte';
  import { describe } from '../../lib/api/client';
  import { lengthLimit } from '../../lib/length-limit';
  import { me } from '../../lib/me.svelte';
  import { type CharacterDraft, gallery, type GalleryCharacter } from '../../lib/talks/gallery.svelte';
  import { blankText, type CardText, pictureOf, textOf, uploadCard } from '../../lib/you/card';
  import { loadDraft, saveDraft } from '../../lib/you/drafts';
  import Sheet from '../Sheet.svelte';
  import CardDetails from './card/CardDetails.svelte';
  import SeveralCards from './card/SeveralCards.svelte';
  import TextField from './card/TextField.svelte';
  import FileField from './FileField.svelte';
  import PictureField from './PictureField.svelte';

  /** With `character`, edits that character; otherwise creates a new one. */
  let { character, onclose }: { character?: GalleryCharacter | undefined; onclose: () => void } = $props();

  interface Words {
    name: string;
    text: CardText;
    likes: string;
    visibility: string;
    /** The card that these fields were read from. */
    card?: { file: string; whole: Record<string, unknown>; likes: string[]; taken: string[]; warnings: string[]; hasPicture: boolean };
  }

  const NAME_CHARS_MAX = 60;
  const SEEN = [
    { visibility: 'private', name: 'Only me', about: 'Nobody else finds or meets them.' },
    { visibility: 'unlisted', name: 'Anyone with the link', about: 'They appear only in your own list.' },
    { visibility: 'public', name: 'Everybody', about: 'They are listed for everybody who signs in.' },
  ];

  const blank = (): Words => ({ name: '', text: blankText(), likes: '', visibility: 'private' });

  const account = me.account?.id ?? '';
  const edited = untrack(() => character);
  const draftName = `card.${edited?.id ?? 'new'}`;
  /** The draft that was saved when the sheet was last closed. */
  const savedDraft = loadDraft<Words>(account, draftName);
  let isResumed = $state(savedDraft !== null);
  /** The form's initial values, or null until they have loaded. */
  let stored = $state.raw<Words | null>(edited ? null : blank());
  let words = $state<Words>(savedDraft ?? blank());
  let cardFailure = $state<string | null>(null);
  let busy = $state(false);
  let failure = $state<string | null>(null);
  let isReading = $state(false);
  /** The character's picture, from the card or from a separate file. */
  let picture = $state.raw<Blob | null>(null);
  /** The character was created but their picture was rejected, so only the picture needs fixing. */
  let made = $state.raw<GalleryCharacter | null>(null);
  /** Several cards that were chosen at once. They are imported as they are, without the form. */
  let several = $state.raw<File[] | null>(null);

  onMount(() => void load());
  $effect(() => {
    if (stored === null || me.account?.id !== account) return;
    saveDraft(account, draftName, made !== null || JSON.stringify(words) === JSON.stringify(stored) ? null : words);
  });

  async function load(): Promise<void> {
    if (!edited) return;
    try {
      const [{ name, likes, visibility }, text] = await Promise.all([gallery().read(edited), textOf(edited.id)]);
      stored = { name, text, likes: likes.join(', '), visibility };
      if (savedDraft === null) words = structuredClone(stored);
    } catch (error) {
      failure = describe(error);
    }
  }

  function startOver(): void {
    words = structuredClone(stored ?? blank());
    isResumed = false;
  }

  async function take(files: File[]): Promise<void> {
    const [file] = files;
    if (files.length > 1) several = files;
    if (!file || several) return;

    cardFailure = null;
    isReading = true;
    try {
      const found = await uploadCard(file);
      const { likes, taken, warnings } = found;
      picture = pictureOf(found) ?? (words.card?.hasPicture ? null : picture);
      words = {
        ...words,
        name: (made ?? edited)?.name ?? found.name,
        text: found.text,
        likes: likes.join(', ') || words.likes,
        card: { file: file.name, whole: found.whole_card, likes, taken, warnings, hasPicture: found.picture !== null },
      };
    } catch (error) {
      cardFailure = `${file.name} can’t be used. ${describe(error)}`;
    } finally {
      isReading = false;
    }
  }

  /** A like may contain a comma, so the field is split only if it has been typed in. */
  function likesOf({ likes, card }: Words): CharacterDraft {
    if (likes === stored?.likes && made === null) return {};
    if (likes === card?.likes.join(', ')) return { likes: card.likes };
    const typed = likes.split(',').map((like) => like.trim());
    return { likes: typed.filter((like) => like !== '') };
  }

  async function make(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    failure = null;
    busy = true;
    const now = $state.snapshot(words) as Words;
    const draft = { name: now.name.trim(), text: now.text, visibility: now.visibility, ...likesOf(now), ...(now.card && { whole_card: now.card.whole }) };

    let isSaved = false;
    try {
      const before = made ?? edited;
      made = await (before ? gallery().change(before, draft) : gallery().make(draft));
      isSaved = true;
      saveDraft(account, draftName, null);
      if (picture !== null) await gallery().paint(made, picture);
      onclose();
    } catch (error) {
      failure = isSaved ? `The character was saved without this picture: ${describe(error)}` : describe(error);
    } finally {
      busy = false;
    }
  }
</script>

<Sheet title={edited ? `Change ${edited.name}` : 'Make a character'} about="Write who they are, or read it from a card." {onclose}>
  {#if several}<SeveralCards files={several} {onclose} />{/if}
  <form onsubmit={make} hidden={several !== null} inert={stored === null && failure === null}>
    {#if isResumed}<p class="soft" role="status">This is what you had written. <button type="button" class="button small" onclick={startOver}>Start over</button></p>{/if}
    <div class="card">
      <FileUp size={22} strokeWidth={1.5} aria-hidden="true" />
      <label class="label" for="card">A character card (PNG, JSON, CHARX or YAML){edited || made ? '' : ', or several'}</label>
      <FileField id="card" multiple={!edited && !made} disabled={isReading} onfiles={take} />
      {#if cardFailure}<p class="read failure" role="alert">{cardFailure}</p>{/if}
      <div class="soft read" role="status">
        {#if isReading}
          Reading …
        {:else if words.card}
          <p>Read from {words.card.file}: {words.card.taken.join(', ')}.</p>
          {#each words.card.warnings as warning, index (index)}<p>Note: {warning}.</p>{/each}
          {#if words.card.hasPicture && !picture}<p>Choose the file again if you want its picture.</p>{/if}
        {/if}
      </div>
    </div>
    <div>
      <label class="label" for="make-name">Name</label>
      <input id="make-name" class="field" dir="auto" required {@attach lengthLimit(words.name, NAME_CHARS_MAX)} autocomplete="off" bind:value={words.name} />
    </div>
    <PictureField label="A picture of them" bind:picture />
    <TextField
      label="Who they are, and how they talk"
      about={'{{char}} stands for their name, and {{user}} for that of whoever talks with them.'}
      rows={7}
      required={!words.card && !(edited && stored?.text.description === '')}
      bind:value={words.text.description}
    />
    <TextField label="What they say first" placeholder="They wait for you to begin" bind:value={words.text.greeting} />
    <CardDetails bind:text={words.text} />
    <div>
      <label class="label" for="make-likes">What they like to talk about, separated by commas</label>
      <input id="make-likes" class="field" {@attach lengthLimit(words.likes, 1600)} autocomplete="off" placeholder="ships, old maps" bind:value={words.likes} />
    </div>
    <fieldset>
      <legend class="label">Who can talk with them</legend>
      {#each SEEN as choice (choice.visibility)}
        <label class="choice">
          <input type="radio" name="visibility" value={choice.visibility} bind:group={words.visibility} />
          <span>{choice.name}<span class="soft about">{choice.about}</span></span>
        </label>
      {/each}
    </fieldset>
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    <button type="submit" class="button primary" disabled={busy || isReading || stored === null}>{busy ? 'One moment …' : edited ? 'Save' : 'Create character'}</button>
  </form>
</Sheet>

<style>
  form:not([hidden]) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s4);
  }
  .card {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s1) var(--s3);
    padding: var(--s3) var(--s4);
    border: 1px dashed var(--line-strong);
    border-radius: var(--round-m);
  }
  .card :global(svg) {
    color: var(--brass);
  }
  .card .label {
    margin: 0;
  }
  .card :global(input),
  .read {
    grid-column: 2;
    min-width: 0;
    overflow-wrap: anywhere;
    max-width: 100%;
    font-size: var(--text-s);
  }
  .choice {
    display: flex;
    gap: var(--s3);
    align-items: baseline;
    padding-block: var(--s1);
  }
  .choice input {
    accent-color: var(--brass);
  }
  .about {
    display: block;
    font-size: var(--text-s);
  }
  .failure {
    color: var(--velvet);
  }
  button[type='submit'] {
    justify-self: start;
  }
</style>
