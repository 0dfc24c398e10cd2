<script lang="ts">
  import { untrack } from 'svelte';
  import { bundled } from '../../lib/bundled.svelte';
  import { to } from '../../lib/route';
  import { copy } from '../../lib/talks/clipboard';
  import { gallery, type GalleryCharacter } from '../../lib/talks/gallery.svelte';
  import { talkList } from '../../lib/talks/list.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import Confirm from '../Confirm.svelte';
  import Face from '../Face.svelte';
  import CharacterSheet from './CharacterSheet.svelte';
  import MakeCharacter from './MakeCharacter.svelte';

  /** `hasNoneClosed`: the user is known to have no characters in closed worlds. */
  let { hasNoneClosed }: { hasNoneClosed: boolean } = $props();

  const SEEN: Record<string, string> = { private: 'Only for you', unlisted: 'For anyone with the link', public: 'For everybody' };

  let opened = $state.raw<{ what: 'write' | 'delete'; character: GalleryCharacter } | null>(null);
  /** The id of the character whose link was copied. */
  let copied = $state<string | null>(null);

  const own = $derived(gallery().all?.filter((one) => one.own));
  const onclose = (): null => (opened = null);

  $effect(() => {
    void worlds.running;
    untrack(() => void Promise.all([gallery().load(), talkList().load()]));
  });

  async function share({ id }: GalleryCharacter): Promise<void> {
    copied = (await copy(location.origin + to.chatWith(id))) ? id : null;
  }
</script>

{#if gallery().error}
  <p role="alert">{gallery().error} <button type="button" class="button small" onclick={() => gallery().load()}>Try again</button></p>
{:else if own?.length === 0 && hasNoneClosed}
  <p class="soft">None yet. Write who they are, or bring a character card.</p>
{/if}
<ul class="own">
  {#each own ?? [] as character (character.id)}
    {@const { id, name, picture, visibility } = character}
    <li>
      <Face {name} size="3rem" picture={() => picture} />
      <p class="text"><a class="name" href={talkList().latestWith(id)?.path ?? to.chatWith(id)}>{name}</a> <span class="soft">{SEEN[visibility]}</span></p>
      <div class="buttons">
        <button type="button" class="button small" aria-label="Edit {name}" onclick={() => (opened = { what: 'write', character })}>Edit</button>
        <a class="button small" href="/api/characters/id/{id}/card" download aria-label="Download card of {name}">Download card</a>
        {#if visibility !== 'private'}
          <button type="button" class="button small" aria-label="{copied === id ? 'Copied' : 'Copy'} the address of {name}" onclick={() => share(character)}>{copied === id ? 'Copied' : 'Copy the address'}</button>
        {/if}
        <button type="button" class="button small delete" aria-label="Delete {name}" onclick={() => (opened = { what: 'delete', character })}>Delete</button>
      </div>
    </li>
  {/each}
</ul>
<MakeCharacter />
{#if bundled.forCharacters}<p class="soft">Making a character opens the world {bundled.forCharacters.title}, where your characters live.</p>{/if}

{#if opened?.what === 'write'}
  <CharacterSheet character={opened.character} {onclose} />
{:else if opened?.what === 'delete'}
  {@const { character } = opened}
  <Confirm title="Delete {character.name}?" text="Nobody can talk with them any more. People keep their past talks with them." drop={() => gallery().delete(character)} {onclose} />
{/if}

<style>
  .own {
    display: grid;
    gap: var(--s3);
    width: 100%;
  }
  .own:not(:has(li)) {
    display: none;
  }
  li,
  .buttons {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
  }
  .text {
    flex: 1 1 9rem;
    display: grid;
    justify-items: start;
    margin-left: var(--s1);
  }
  .name {
    font-weight: 500;
  }
  .text .soft {
    font-size: var(--text-s);
  }
  .delete {
    color: var(--velvet);
  }
</style>
