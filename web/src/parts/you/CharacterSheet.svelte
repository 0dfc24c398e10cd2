<script lang="ts">
  import Image from '@lucide/svelte/icons/image';
  import FileUp from '@lucide/svelte/icons/file-up';
  import { describe } from '../../lib/api/client';
  import { CARD_BYTES_MAX, readCard } from '../../lib/you/card';
  import type { ChatHouse, Companion } from '../../lib/chat/house.svelte';
  import { count } from '../../lib/format';
  import Sheet from '../Sheet.svelte';

  let { house, onclose }: { house: ChatHouse; onclose: () => void } = $props();

  const NAME_CHARS_MAX = 60;
  const PERSONA_CHARS_MAX = 20_000;
  const GREETING_CHARS_MAX = 20_000;
  const LIKES_MAX = 20;
  const SEEN = [
    { visibility: 'private', name: 'Only I', about: 'Nobody else finds or meets them.' },
    { visibility: 'unlisted', name: 'Whoever has the address', about: 'They are in no list but yours.' },
    { visibility: 'public', name: 'Everybody', about: 'They are in the list of everybody who signs in.' },
  ];

  let name = $state('');
  let persona = $state('');
  let greeting = $state('');
  let likes = $state('');
  let visibility = $state('private');
  let more = $state.raw<Record<string, unknown>>({});
  let busy = $state(false);
  let failure = $state<string | null>(null);
  let read = $state<string | null>(null);
  /** Cards bring texts of any length. */
  const tooLong = $derived.by(() => {
    const fields = [
      ['Name', name, NAME_CHARS_MAX],
      ['Who they are, and how they talk', persona, PERSONA_CHARS_MAX],
      ['What they say first', greeting, GREETING_CHARS_MAX],
    ] as const;
    for (const [label, text, max] of fields) {
      const chars = [...text.trim()].length;
      if (chars > max) return `“${label}” has ${count(chars)} characters, and ${count(max)} fit: shorten it.`;
    }
    return null;
  });
  /** Their picture: the card itself where it is one, or a file of its own. */
  let picture = $state.raw<File | null>(null);
  const shown = $derived(picture === null ? null : URL.createObjectURL(picture));
  $effect(() => {
    const address = shown;
    return () => {
      if (address !== null) URL.revokeObjectURL(address);
    };
  });
  /** They were made, though their picture was not taken: there is only the picture to mend. */
  let made = $state.raw<Companion | null>(null);

  async function take(file: File | undefined): Promise<void> {
    if (!file) return;
    failure = null;
    read = null;
    const card = file.size > CARD_BYTES_MAX ? null : readCard(new Uint8Array(await file.arrayBuffer()));
    if (card === null) {
      failure = `There is no character card in ${file.name}.`;
      return;
    }
    ({ name, persona, greeting, more = {} } = card);
    read = `Read from ${file.name}. Look it over.`;
    if (isPng(file)) picture = file;
  }

  const isPng = (file: File): boolean => file.type === 'image/png' || file.name.toLowerCase().endsWith('.png');

  async function make(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    failure = tooLong;
    if (failure !== null) return;
    busy = true;
    const liked = likes
      .split(',')
      .map((like) => like.trim())
      .filter((like) => like !== '')
      .slice(0, LIKES_MAX);
    try {
      made ??= await house.make({ name: name.trim(), system_prompt: persona.trim(), greeting: greeting.trim(), likes: liked, visibility, card: more });
      if (picture !== null) await house.paint(made, picture);
      onclose();
    } catch (error) {
      failure = made === null ? describe(error) : `They are made, but without a picture: ${describe(error)}`;
    } finally {
      busy = false;
    }
  }
</script>

<Sheet title="Make a character" about="Write who they are, or read it from a card." {onclose}>
  <form onsubmit={make}>
    <div class="card">
      <FileUp size={22} strokeWidth={1.5} aria-hidden="true" />
      <label class="label" for="card">A character card (PNG or JSON)</label>
      <input id="card" type="file" accept=".png,.json,image/png,application/json" onchange={(event) => take(event.currentTarget.files?.[0])} />
      {#if read}<p class="soft read" role="status">{read} {#if tooLong}<span class="failure">{tooLong}</span>{/if}</p>{/if}
    </div>
    <div>
      <label class="label" for="make-name">Name</label>
      <input id="make-name" class="field" required maxlength={NAME_CHARS_MAX} autocomplete="off" bind:value={name} />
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
      <textarea id="make-persona" class="field" required rows="7" maxlength={PERSONA_CHARS_MAX} bind:value={persona}></textarea>
    </div>
    <div>
      <label class="label" for="make-greeting">What they say first</label>
      <textarea id="make-greeting" class="field speech" rows="2" maxlength={GREETING_CHARS_MAX} placeholder="They wait for you to begin" bind:value={greeting}></textarea>
    </div>
    <div>
      <label class="label" for="make-likes">What they like to talk about, with commas between</label>
      <input id="make-likes" class="field" maxlength="1600" autocomplete="off" placeholder="ships, old maps" bind:value={likes} />
    </div>
    <fieldset>
      <legend class="label">Who may sit with them</legend>
      {#each SEEN as choice (choice.visibility)}
        <label class="choice">
          <input type="radio" name="visibility" value={choice.visibility} bind:group={visibility} />
          <span>{choice.name}<span class="soft about">{choice.about}</span></span>
        </label>
      {/each}
    </fieldset>
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    <button type="submit" class="button primary" disabled={busy}>{busy ? 'Making …' : 'Make them'}</button>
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
