<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { CharacterEdit } from '../../lib/characters/edit.svelte';
  import { sentence } from '../../lib/editor/requests';
  import { lengthLimit, listLimit } from '../../lib/length-limit';
  import { to } from '../../lib/route';
  import { gallery } from '../../lib/talks/gallery.svelte';
  import { speaker } from '../../lib/voice/speaker.svelte';
  import Confirm from '../Confirm.svelte';
  import ConfirmButton from '../ConfirmButton.svelte';
  import Fold from '../Fold.svelte';
  import SharedLink from '../SharedLink.svelte';
  import Sheet from '../Sheet.svelte';
  import VoiceChoice from '../voice/VoiceChoice.svelte';
  import FileField from '../you/FileField.svelte';
  import PictureField from '../you/PictureField.svelte';
  import CardFields from './card/CardFields.svelte';
  import CardForm from './card/CardForm.svelte';
  import ListField from './card/ListField.svelte';
  import ChangedElsewhere from './ChangedElsewhere.svelte';
  import EarlierVersions from './EarlierVersions.svelte';

  /** With an `id`, edits that character; otherwise creates a new one. */
  let props: { id?: string; onclose: () => void; ondone?: (news: string) => void } = $props();

  const NAME_CHARS_MAX = 60;
  const LIKES_MAX = 20;
  const LIKE_CHARS_MAX = 80;
  const SEEN = [
    { visibility: 'private', name: 'Only me', about: 'Nobody else finds or meets them.' },
    { visibility: 'unlisted', name: 'Anyone with the link', about: 'They appear only in your own list.' },
    { visibility: 'public', name: 'Everybody', about: 'They are listed for everybody who signs in.' },
  ];

  const { id, onclose, ondone } = untrack(() => ({ ...props }));
  const edit = new CharacterEdit(id);
  const download = `/api/characters/id/${id}/card?format=`;

  let isBusy = $state(false);
  let failure = $state<string | null>(null);
  let isDeleting = $state(false);

  const character = $derived(id ? gallery().find(id) : null);
  const label = $derived(character?.label ?? edit.base.name);

  onMount(() => {
    void attempt(() => edit.load());
    return () => edit.keep();
  });

  function madeRoom(dropped: number): string {
    if (dropped === 0) return '';
    return ` To make room, ${dropped === 1 ? 'the oldest earlier version of your cards was' : `the ${dropped} oldest earlier versions of your cards were`} deleted.`;
  }

  function finish(news: string): void {
    ondone?.(news);
    onclose();
  }

  /** Closes the sheet if the work resolves to true. */
  async function attempt(work: () => Promise<unknown>, subject = ''): Promise<void> {
    failure = null;
    isBusy = true;
    try {
      if ((await work()) === true) finish(`The card of ${edit.fields.name} is saved.${madeRoom(edit.droppedVersions)}`);
    } catch (error) {
      failure = subject + sentence(error);
    }
    isBusy = false;
  }
</script>

<svelte:window onpagehide={() => edit.keep()} />
<svelte:document onvisibilitychange={() => edit.keep()} />

{#snippet fromFile()}
  <div class="small">
    <label class="label" for="card">A character card (PNG, JSON, CHARX or YAML){id ? '' : ', if you have one'}</label>
    <FileField id="card" disabled={isBusy} onfiles={([file]) => file && attempt(() => edit.readFrom(file), `${file.name} can’t be used. `)} />
    <div class="soft" role="status">
      {#if edit.source}
        <p>Read from {edit.source.file}: {edit.source.taken.join(', ')}.</p>
        {#each edit.source.warnings as warning, index (index)}<p>Note: {warning}.</p>{/each}
      {/if}
    </div>
  </div>
{/snippet}

<Sheet title={id ? `The card of ${label || '…'}` : 'Make a character'} about={id ? 'A change applies to all talks with them.' : 'Write who they are, or read it from a card.'} {onclose}>
  {#if edit.isLoaded}
    <CardForm verb={isBusy ? 'One moment …' : id ? 'Save' : 'Create character'} isHeld={isBusy || edit.clashes.length > 0} {failure} onsave={() => attempt(() => edit.save())}>
      {#if edit.changedElsewhere}{#key edit.changedElsewhere}<ChangedElsewhere {edit} />{/key}{/if}
      {#if edit.isResumed}
        <p class="soft" role="status">
          This is what you had written, and it is not saved yet.{edit.hasLostPicture ? ' Choose the picture again.' : ''}
          <ConfirmButton question={{ title: 'Start over?', text: 'What you had written and not saved is deleted.', verb: 'Start over' }} drop={() => edit.startOver()}>Start over</ConfirmButton>
        </p>
      {/if}
      {#if !id}{@render fromFile()}{/if}

      <div>
        <label class="label" for="make-name">Name</label>
        <input id="make-name" class="field" dir="auto" required autocomplete="off" bind:value={edit.fields.name} {@attach lengthLimit(edit.fields.name, NAME_CHARS_MAX)} />
      </div>
      <PictureField label="A picture of them" bind:isBusy bind:picture={edit.picture} bind:stored={() => (edit.removesPicture ? null : (character?.thumbnail ?? null)), () => (edit.removesPicture = true)} />
      <CardFields bind:text={edit.fields} needsDescription={!id && !edit.source} />
      <ListField label="What they like to talk about" bind:items={edit.fields.likes} limit={listLimit(edit.fields.likes, LIKES_MAX, LIKE_CHARS_MAX)} />
      {#if id && speaker.voices.length > 0}
        <div>
          <VoiceChoice who={{ key: id, name: label }} />
          <p class="soft small">It applies at once, in this browser. Reading aloud is switched on under Voice, at the top of the page.</p>
        </div>
      {/if}

      <fieldset>
        <legend class="label">Who can talk with them</legend>
        {#each SEEN as choice (choice.visibility)}
          <label class="choice">
            <input type="radio" name="visibility" value={choice.visibility} bind:group={edit.fields.visibility} />
            <span>{choice.name}<span class="soft small">{choice.about}</span></span>
          </label>
        {/each}
        {#if character?.world_closed && edit.fields.visibility !== 'private'}
          <p class="soft small">Only you can meet them for now, because the world that they were made in is closed. To share them anyway, download the card and make a new character from it.</p>
        {/if}
      </fieldset>

      {#if id}
        {#if edit.fields.visibility !== 'private'}<SharedLink path={to.chatWith(id)} label="Link to this character" />{/if}
        <div>
          {#if edit.earlier.length > 0}<EarlierVersions {id} {edit} onrestore={(version) => attempt(() => edit.restore(version))} />{/if}
          <Fold title="Replace from a file">{@render fromFile()}</Fold>
        </div>
        {#if edit.isChanged}<p class="soft small">A download has the saved card. Save first to include your changes.</p>{/if}
        <div class="buttons">
          <a class="button small" href="{download}png" download>Download as PNG</a>
          {#if character?.thumbnail}<a class="button small" href="/api/characters/id/{id}/card" download>Download unconverted (CHARX or PNG)</a>{/if}
          <a class="button small" href="{download}json" download>Download as JSON</a>
          {#if edit.base.lore.length > 0}<a class="button small" href="{download}lorebook" download>Download the lorebook</a>{/if}
          <button type="button" class="button small delete" onclick={() => (isDeleting = true)}>Delete this character</button>
        </div>
      {/if}
    </CardForm>
  {:else if failure}
    <p role="alert">{failure} <button type="button" class="button small" onclick={() => attempt(() => edit.load())}>Try again</button></p>
  {:else}
    <p class="soft waiting" role="status">One moment …</p>
  {/if}

  {#if id && isDeleting}
    <Confirm
      title="Delete {label}?"
      text="Nobody can talk with them any more, and their earlier versions are deleted too. People keep their past talks with them, without the greeting."
      drop={() => gallery().delete([id]).then(() => finish(`${edit.base.name} is deleted.`))}
      onclose={() => (isDeleting = false)}
    />
  {/if}
</Sheet>

<style>
  .small:not(.button) {
    display: block;
    font-size: var(--text-s);
    overflow-wrap: anywhere;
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
  .buttons {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
  }
  .delete {
    color: var(--velvet);
  }
</style>
