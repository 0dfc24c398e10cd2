<script lang="ts">
  import { untrack, onMount } from 'svelte';
  import { checkRecognised, kindOf, unrecognised } from '../../lib/api/recognise';
  import { cardFileOf } from '../../lib/characters/card';
  import { drafts } from '../../lib/editor/drafting';
  import { base64Of, CARD_MIB_MAX, CARD_TYPES, CARDS_MAX, CARDS_MIB_MAX, checkCards, checkSize, WORLD_MIB_MAX } from '../../lib/editor/files';
  import { draftPath } from '../../lib/editor/paths';
  import { type IfTaken, InvalidWorld, NameIsTaken, type Problem, type SavedFile, sentence, type TakenName, worldFiles } from '../../lib/editor/requests';
  import { WishEntry } from '../../lib/editor/wish.svelte';
  import { lengthLimit } from '../../lib/length-limit';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import WishEstimate from '../drafting/WishEstimate.svelte';
  import WishFields from '../drafting/WishFields.svelte';
  import Chips from './Chips.svelte';
  import FileButton from './FileButton.svelte';
  import FromCharacters from './FromCharacters.svelte';
  import TakenNameSheet from './TakenNameSheet.svelte';

  interface Props {
    /** The worlds that can be copied. */
    originals: readonly { name: string; title: string }[];
    /** The slug of the world to copy, if that was chosen before. */
    copy: string | null;
    onmade: (made: SavedFile) => Promise<void>;
  }
  let { originals, copy, onmade }: Props = $props();

  const STARTS = [
    { value: 'cards', label: 'Character cards', about: 'The world gets its own copy of each card. They make small talk even without a language model.' },
    { value: 'draft', label: 'A sentence or a story', about: 'A language model drafts the cast, or a whole mystery.' },
    { value: 'template', label: 'An example with two characters', about: 'Two characters who talk to each other, and with you.' },
    { value: 'chat', label: 'An example with one character', about: 'One character whom people talk with.' },
    { value: 'copy', label: 'A copy of a world', about: 'Its cast, places and rules, without what was said there.' },
    { value: 'upload', label: 'A world’s file', about: 'One that was downloaded from a Parlor server. It can replace the world of its name, or be added beside it.' },
  ] as const;

  const entry = new WishEntry();
  let start = $state<(typeof STARTS)[number]['value']>(untrack(() => (copy ? 'copy' : entry.text ? 'draft' : 'cards')));
  let title = $state('');
  let original = $state(untrack(() => copy ?? ''));
  let cards = $state.raw<readonly File[]>([]);
  let upload = $state.raw<File | null>(null);
  let isBusy = $state(false);
  let failure = $state<string | null>(null);
  let problems = $state.raw<readonly Problem[]>([]);
  let taken = $state.raw<TakenName | null>(null);

  $effect(() => entry.keep());
  // A refusal gives way to the estimate as soon as the wish changes.
  $effect(() => {
    if (entry.wish !== null) failure = null;
  });

  onMount(() => void addOwn(router.query.get('characters')?.split(',') ?? []));

  /** Adds the characters that were chosen before this form was opened. */
  async function addOwn(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return;
    start = 'cards';
    isBusy = true;
    try {
      for (const id of ids) await addCard(await cardFileOf(id));
    } catch (error) {
      failure = sentence(error);
    }
    isBusy = false;
  }

  async function addCard(card: File): Promise<void> {
    checkSize(card, CARD_MIB_MAX);
    await checkRecognised(card);
    const others = cards.filter(({ name, size }) => name !== card.name || size !== card.size);
    checkCards([...others, card]);
    cards = [...others, card];
    failure = null;
  }

  async function chooseUpload(file: File): Promise<void> {
    checkSize(file, WORLD_MIB_MAX);
    if ((await kindOf(file)) !== 'world') throw unrecognised('a packed world (.world.zip) or a world file (.toml)');
    upload = file;
    failure = null;
  }

  /** Cards and worlds can be dropped anywhere. A story has to be chosen, because nothing tells it from any other text. */
  async function ondrop(event: DragEvent): Promise<void> {
    const files = [...(event.dataTransfer?.files ?? [])];
    if (files.length === 0) return;
    event.preventDefault();

    const failures: string[] = [];
    for (const file of files) {
      start = /\.(zip|toml)$/i.test(file.name) ? 'upload' : 'cards';
      try {
        await (start === 'upload' ? chooseUpload : addCard)(file);
      } catch (error) {
        const why = sentence(error);
        failures.push(why.includes(file.name) ? why : `“${file.name}” was not added. ${why}`);
      }
    }
    failure = [...new Set(failures)].join('\n') || null;
  }

  async function beginDraft(): Promise<void> {
    if (entry.wish === null) throw new Error('Say what it is about first, or choose a story.');
    const { name } = await drafts.begin(entry.wish);
    entry.forget();
    router.go(draftPath(name, true));
  }

  async function send(from: Exclude<typeof start, 'draft'>, ifTaken: IfTaken): Promise<SavedFile> {
    if (from === 'upload') {
      if (upload === null) throw new Error('Choose a file first.');
      return worldFiles.upload(upload, ifTaken);
    }
    if (from !== 'cards') return worldFiles.create({ title, from, original: from === 'copy' ? original : null });

    if (cards.length === 0) throw new Error('Choose at least one card first.');
    const encoded = await Promise.all(cards.map(async (card) => ({ file: card.name, data: await base64Of(card) })));
    return worldFiles.create({ title, from: 'cards', cards: encoded });
  }

  function onsubmit(event: SubmitEvent): void {
    event.preventDefault();
    void make('ask');
  }

  async function make(ifTaken: IfTaken): Promise<void> {
    if (isBusy) return;
    taken = null;
    isBusy = true;
    failure = null;
    problems = [];
    try {
      if (start === 'draft') await beginDraft();
      else await onmade(await send(start, ifTaken));
    } catch (error) {
      if (error instanceof NameIsTaken) taken = error.taken;
      else failure = sentence(error);
      if (error instanceof InvalidWorld) problems = error.problems;
    }
    isBusy = false;
  }
</script>

<svelte:window {ondrop} ondragover={(event) => event.dataTransfer?.types.includes('Files') && event.preventDefault()} />

<form class="editor-stack" {onsubmit}>
  <div>
    <label class="label" for="world-title">Title</label>
    {#if start === 'upload' || start === 'draft'}
      <input id="world-title" class="field" disabled placeholder={start === 'draft' ? 'The model suggests one' : 'The file brings its own'} />
    {:else}
      <input id="world-title" class="field" dir="auto" required {@attach lengthLimit(title, 200)} autocomplete="off" bind:value={title} />
    {/if}
  </div>

  <fieldset>
    <legend class="label">Start from</legend>
    <div class="starts">
      {#each STARTS as { value, label, about } (value)}
        <div class={['start', { chosen: start === value }]}>
          <label class="editor-switch"><input type="radio" name="start" {value} aria-describedby="about-{value}" bind:group={start} />{label}</label>
          <p class="editor-hint" id="about-{value}">{about}</p>
          {#if start === value && value === 'cards'}
            <div class="drop">
              <Chips labels={cards.map(({ name }) => name)} onremove={(index) => (cards = cards.toSpliced(index, 1))} />
              <div class="editor-row"><FromCharacters label="Choose from your characters" take={addCard} /><FileButton label="Choose cards" accept={CARD_TYPES} multiple take={addCard} /></div>
              <p class="editor-hint">Or drop them here. PNG, JSON, CHARX or YAML: up to {CARDS_MAX} cards, {CARD_MIB_MAX} MiB each and {CARDS_MIB_MAX} MiB together.</p>
            </div>
          {:else if start === value && value === 'draft'}
            <WishFields {entry} />
          {:else if start === value && value === 'copy'}
            <select class="field" aria-label="The world to copy" required bind:value={original}>
              <option value="">Choose …</option>
              {#each originals as world (world.name)}<option value={world.name}>{world.title}</option>{/each}
            </select>
          {:else if start === value && value === 'upload'}
            <div class="drop">
              <Chips labels={upload ? [upload.name] : []} onremove={() => (upload = null)} />
              <div class="editor-row"><FileButton label="Choose a file" accept=".zip,.toml" take={chooseUpload} /></div>
              <p class="editor-hint">Or drop it here. A packed world (.world.zip) or a world file (.toml), at most {WORLD_MIB_MAX} MiB.</p>
            </div>
          {/if}
        </div>
      {/each}
    </div>
  </fieldset>

  <div class={['end', { sticks: problems.length === 0 }]}>
    {#if failure}
      <div class="editor-failure" role="alert">
        <p>{failure}</p>
        {#each problems as { line, message, help }}<p>Line {line}: {sentence(message)} {help ? sentence(help) : ''}</p>{/each}
      </div>
    {/if}
    {#if start === 'cards' && cards.length > 0}
      <p class="editor-lead" role="note">
        <strong>A world is not private.</strong> Everybody who can reach this server can meet these characters and talk with them.
        To keep them to yourself, sit down with them under <a href={to.cards()}>Characters</a> instead.
      </p>
    {/if}
    {#if start === 'draft' && !failure}<WishEstimate {entry} />{/if}
    <button type="submit" class="button primary" aria-busy={isBusy}>{isBusy ? 'One moment …' : start === 'draft' ? 'Draft the world' : 'Make the world'}</button>
  </div>
</form>

{#if taken}<TakenNameSheet {taken} onchoose={make} onclose={() => (taken = null)} />{/if}

<style>
  .starts {
    overflow: hidden;
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  .start {
    padding: var(--s2) var(--s4);
  }
  .start + .start {
    border-top: 1px solid var(--line);
  }
  .chosen {
    background: var(--panel);
    box-shadow: inset 3px 0 var(--brass);
  }
  .start > p {
    margin: 0 0 0 calc(1.125rem + var(--s2));
  }
  .drop,
  select {
    margin-block: var(--s2);
  }
  .drop {
    padding: var(--s3);
    border: 1px dashed var(--line-strong);
    border-radius: var(--round-m);
  }
  .end {
    display: grid;
    justify-items: start;
    gap: var(--s2);
    margin-top: calc(-1 * var(--s3));
    padding-block: var(--s3);
    background: var(--wall);
  }
  @media (height > 36rem) {
    .sticks {
      position: sticky;
      bottom: var(--bar);
    }
    input {
      scroll-margin-bottom: 9rem;
    }
  }
</style>
