<script lang="ts">
  import Image from '@lucide/svelte/icons/image';
  import FileUp from '@lucide/svelte/icons/file-up';
  import { onMount, untrack } from 'svelte';
  import { describe } from '../../lib/api/client';
  import { count } from '../../lib/format';
  import { me } from '../../lib/me.svelte';
  import { gallery, type GalleryCharacter } from '../../lib/talks/gallery.svelte';
  import { pictureOf, uploadCard } from '../../lib/you/card';
  import { loadDraft, saveDraft } from '../../lib/you/drafts';
  import Sheet from '../Sheet.svelte';

  /** With `character`, edits that character; otherwise creates a new one. */
  let { character, onclose }: { character?: GalleryCharacter | undefined; onclose: () => void } = $props();

  interface Words {
    name: string;
    persona: string;
    greeting: string;
    likes: string;
    visibility: string;
    /** The card that these fields were read from. */
    card?: { file: string; whole: Record<string, unknown>; taken: string[]; warnings: string[]; hasPicture: boolean };
  }

  const NAME_CHARS_MAX = 60;
  const PERSONA_CHARS_MAX = 20_000;
  const GREETING_CHARS_MAX = 20_000;
  const SEEN = [
    { visibility: 'private', name: 'Only me', about: 'Nobody else finds or meets them.' },
    { visibility: 'unlisted', name: 'Anyone with the link', about: 'They appear only in your own list.' },
    { visibility: 'public', name: 'Everybody', about: 'They are listed for everybody who signs in.' },
  ];

  const BLANK: Words = { name: '', persona: '', greeting: '', likes: '', visibility: 'private' };

  const account = me.account?.id ?? '';
  const edited = untrack(() => character);
  const draftName = `character.${edited?.id ?? 'new'}`;
  /** The draft that was saved when the sheet was last closed. */
  const savedDraft = loadDraft<Words>(account, draftName);
  let isResumed = $state(savedDraft !== null);
  /** The form's initial values, or null until they have loaded. */
  let stored = $state.raw<Words | null>(edited ? null : BLANK);
  let words = $state<Words>(savedDraft ?? { ...BLANK });
  let cardFailure = $state<string | null>(null);
  let busy = $state(false);
  let failure = $state<string | null>(null);
  let isReading = $state(false);
  /** Text from a card bypasses the fields' `maxlength`, so lengths are checked here. */
  const tooLong = $derived.by(() => {
    const fields = [
      ['Name', words.name, NAME_CHARS_MAX],
      ['Who they are, and how they talk', words.persona, PERSONA_CHARS_MAX],
      ['What they say first', words.greeting, GREETING_CHARS_MAX],
    ] as const;
    for (const [label, text, max] of fields) {
      const chars = [...text.trim()].length;
      if (chars > max) return `“${label}” has ${count(chars)} characters, but the limit is ${count(max)}. Please shorten it.`;
    }
    return null;
  });
  /** The character's picture, from the card or from a separate file. */
  let picture = $state.raw<Blob | null>(null);
  const shown = $derived(picture === null ? null : URL.createObjectURL(picture));
  $effect(() => {
    const address = shown;
    return () => {
      if (address !== null) URL.revokeObjectURL(address);
    };
  });
  /** The character was created but their picture was rejected, so only the picture needs fixing. */
  let made = $state.raw<GalleryCharacter | null>(null);

  onMount(() => void load());
  $effect(() => {
    if (stored === null || me.account?.id !== account) return;
    saveDraft(account, draftName, made !== null || JSON.stringify(words) === JSON.stringify(stored) ? null : words);
  });

  async function load(): Promise<void> {
    if (!edited) return;
    try {
      const { name, system_prompt, greeting, likes, visibility } = await gallery().read(edited);
      stored = { name, persona: system_prompt ?? '', greeting: greeting ?? '', likes: likes.join(', '), visibility };
      if (savedDraft === null) words = { ...stored };
    } catch (error) {
      failure = describe(error);
    }
  }

  function startOver(): void {
    words = { ...(stored ?? BLANK) };
    isResumed = false;
  }

  async function take(file: File | undefined): Promise<void> {
    if (!file) return;
    cardFailure = null;
    isReading = true;
    try {
      const found = await uploadCard(file);
      const { taken, warnings } = found;
      picture = pictureOf(found) ?? (words.card?.hasPicture ? null : picture);
      words = {
        ...words,
        name: (made ?? edited)?.name ?? found.name,
        persona: found.system_prompt,
        greeting: found.greeting,
        likes: found.likes.join(', ') || words.likes,
        card: { file: file.name, whole: found.whole_card, taken, warnings, hasPicture: found.picture !== null },
      };
    } catch (error) {
      cardFailure = `${file.name} can’t be used. ${describe(error)}`;
    } finally {
      isReading = false;
    }
  }

  async function make(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    failure = tooLong;
    if (failure !== null) return;
    busy = true;
    const { name, persona, greeting, visibility, card } = $state.snapshot(words) as Words;
    const likes = words.likes
      .split(',')
      .map((like) => like.trim())
      .filter((like) => like !== '');
    try {
      const who = card ? { system_prompt: persona, whole_card: card.whole } : persona === stored?.persona ? {} : { system_prompt: persona };
      const draft = { name: name.trim(), greeting, likes, visibility, ...who };
      const before = made ?? edited;
      made = await (before ? gallery().change(before, draft) : gallery().make(draft));
      saveDraft(account, draftName, null);
      if (picture !== null) await gallery().paint(made, picture);
      onclose();
    } catch (error) {
      failure = made === null ? describe(error) : `The character was saved without this picture: ${describe(error)}`;
    } finally {
      busy = false;
    }
  }
</script>

<Sheet title={edited ? `Change ${edited.name}` : 'Make a character'} about="Write who they are, or read it from a card." {onclose}>
  <form onsubmit={make} inert={stored === null && failure === null}>
    {#if isResumed}<p class="soft" role="status">This is what you had written. <button type="button" class="button small" onclick={startOver}>Start over</button></p>{/if}
    <div class="card">
      <FileUp size={22} strokeWidth={1.5} aria-hidden="true" />
      <label class="label" for="card">A character card (PNG, JSON, CHARX or YAML)</label>
      <input id="card" type="file" disabled={isReading} onchange={(event) => take(event.currentTarget.files?.[0])} />
      {#if cardFailure}<p class="read failure" role="alert">{cardFailure}</p>{/if}
      <div class="soft read" role="status">
        {#if isReading}
          Reading …
        {:else if words.card}
          <p>Read from {words.card.file}: {words.card.taken.join(', ')}.</p>
          {#each words.card.warnings as warning, index (index)}<p>Note: {warning}.</p>{/each}
          {#if words.card.hasPicture && !picture}<p>Choose the file again if you want its picture.</p>{/if}
          {#if tooLong}<p class="failure">{tooLong}</p>{/if}
        {/if}
      </div>
    </div>
    <div>
      <label class="label" for="make-name">{edited ? 'Name (can’t be changed)' : 'Name'}</label>
      <input id="make-name" class="field" required maxlength={NAME_CHARS_MAX} autocomplete="off" readonly={Boolean(edited ?? made)} bind:value={words.name} />
    </div>
    <div class="picture">
      {#if shown}<img src={shown} alt="" />{:else}<span class="frame"><Image size={22} strokeWidth={1.5} aria-hidden="true" /></span>{/if}
      <div>
        <label class="label" for="make-picture">A picture of them (PNG, JPEG or WebP)</label>
        <input id="make-picture" type="file" accept="image/png,image/jpeg,image/webp" onchange={(event) => (picture = event.currentTarget.files?.[0] ?? picture)} />
        {#if picture}<button type="button" class="without" onclick={() => (picture = null)}>Without a picture</button>{/if}
      </div>
    </div>
    <div>
      <label class="label" for="make-persona">Who they are, and how they talk</label>
      <textarea id="make-persona" class="field" required={!words.card && !(edited && stored?.persona === '')} rows="7" maxlength={PERSONA_CHARS_MAX} bind:value={words.persona}></textarea>
    </div>
    <div>
      <label class="label" for="make-greeting">What they say first</label>
      <textarea id="make-greeting" class="field speech" rows="2" maxlength={GREETING_CHARS_MAX} placeholder="They wait for you to begin" bind:value={words.greeting}></textarea>
    </div>
    <div>
      <label class="label" for="make-likes">What they like to talk about, separated by commas</label>
      <input id="make-likes" class="field" maxlength="1600" autocomplete="off" placeholder="ships, old maps" bind:value={words.likes} />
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
  form {
    display: grid;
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
  input::file-selector-button {
    margin-right: var(--s3);
    padding: var(--s1) var(--s3);
    font: inherit;
    font-weight: 500;
    color: var(--ink);
    background: var(--panel);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-s);
    cursor: pointer;
  }
  .card .label {
    margin: 0;
  }
  .card input,
  .read {
    grid-column: 2;
    min-width: 0;
    overflow-wrap: anywhere;
    max-width: 100%;
    font-size: var(--text-s);
  }
  .picture {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s4);
    align-items: center;
  }
  .picture input {
    max-width: 100%;
    font-size: var(--text-s);
  }
  .picture img,
  .frame {
    width: 4.5rem;
    height: 4.5rem;
    border-radius: 50%;
    object-fit: cover;
  }
  .frame {
    display: grid;
    place-items: center;
    border: 1px dashed var(--line-strong);
    color: var(--brass);
  }
  .without {
    min-height: 2rem;
    font-size: var(--text-s);
    color: var(--ink-soft);
    text-decoration: underline;
    text-underline-offset: 0.2em;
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
