<script lang="ts">
  import type { World } from '../../../lib/api/client';
  import { describeError } from '../../../lib/api/plain';
  import { lengthLimit } from '../../../lib/length-limit';
  import { TITLE_CHARS_MAX } from '../../../lib/talks/details';
  import { rooms } from '../../../lib/talks/rooms';
  import { to } from '../../../lib/route';
  import { router } from '../../../lib/router.svelte';
  import Sheet from '../../Sheet.svelte';
  import CharacterPicker from './CharacterPicker.svelte';

  /** The worlds that have rooms. */
  let { worlds, onclose }: { worlds: readonly World[]; onclose: () => void } = $props();

  let wanted = $state<string | null>(null);
  let characters = $state.raw<readonly string[]>([]);
  let title = $state('');
  let separate = $state(false);
  let busy = $state(false);
  let failure = $state<string | null>(null);

  const world = $derived(worlds.find(({ name }) => name === wanted) ?? worlds[0]);

  function choose(name: string): void {
    wanted = name;
    characters = [];
  }

  async function create(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    failure = characters.length === 0 ? 'Choose at least one character.' : null;
    if (failure || !world) return;
    busy = true;
    try {
      const room = await rooms.create({ world: world.name, characters: [...characters], separate, ...(title.trim() ? { title: title.trim() } : {}) });
      onclose();
      router.go(to.room(room.id));
    } catch (error) {
      failure = describeError(error);
    } finally {
      busy = false;
    }
  }
</script>

<Sheet title="A table for several" about="Bring characters, then invite people by a link. Everybody knows only what they were there to hear." {onclose}>
  <form onsubmit={create}>
    {#if worlds.length > 1}
      <div>
        <label class="label" for="room-world">World</label>
        <select id="room-world" class="field" value={world?.name} onchange={(event) => choose(event.currentTarget.value)}>
          {#each worlds as { name, title } (name)}<option value={name}>{title}</option>{/each}
        </select>
      </div>
    {/if}
    {#if world}
      {#key world.name}<CharacterPicker {world} legend="Choose characters" bind:chosen={characters} />{/key}
    {/if}
    <div>
      <label class="label" for="room-title">Title, if you like</label>
      <input id="room-title" class="field" dir="auto" {@attach lengthLimit(title, TITLE_CHARS_MAX)} autocomplete="off" placeholder="Kitchen table" bind:value={title} />
    </div>
    <label class="apart"><input type="checkbox" bind:checked={separate} /> Keep it apart: it recalls no other talk, and is recalled in none</label>
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    <button type="submit" class="button primary" disabled={busy}>{busy ? 'One moment …' : 'Sit down together'}</button>
  </form>
</Sheet>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s4);
  }
  .apart {
    display: flex;
    align-items: center;
    gap: var(--s2);
    min-height: 2rem;
    accent-color: var(--action);
    cursor: pointer;
  }
  .failure {
    color: var(--velvet);
  }
</style>
