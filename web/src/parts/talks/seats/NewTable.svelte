<script lang="ts">
  import { describe, type World } from '../../../lib/api/client';
  import { rooms } from '../../../lib/talks/rooms';
  import { to } from '../../../lib/route';
  import { router } from '../../../lib/router.svelte';
  import CharacterPicker from './CharacterPicker.svelte';

  /** The worlds that have rooms. */
  let { worlds }: { worlds: readonly World[] } = $props();

  const TITLE_CHARS_MAX = 80;

  let wanted = $state<string | null>(null);
  let characters = $state.raw<readonly string[]>([]);
  let title = $state('');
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
      const room = await rooms.create({ world: world.name, characters: [...characters], ...(title.trim() ? { title: title.trim() } : {}) });
      router.go(to.room(room.id));
    } catch (error) {
      failure = describe(error);
    } finally {
      busy = false;
    }
  }
</script>

<form onsubmit={create} aria-labelledby="new-room">
  <h2 id="new-room">Make a room</h2>
  {#if worlds.length > 1}
    <div>
      <label class="label" for="room-world">World</label>
      <select id="room-world" class="field" value={world?.name} onchange={(event) => choose(event.currentTarget.value)}>
        {#each worlds as { name, title } (name)}<option value={name}>{title}</option>{/each}
      </select>
    </div>
  {/if}
  {#if world}
    {#key world.name}<CharacterPicker {world} legend="Whom do you bring?" bind:chosen={characters} />{/key}
  {/if}
  <div>
    <label class="label" for="room-title">Title, if you like</label>
    <input id="room-title" class="field" dir="auto" maxlength={TITLE_CHARS_MAX} autocomplete="off" placeholder="Kitchen table" bind:value={title} />
  </div>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <button type="submit" class="button primary" disabled={busy}>{busy ? 'One moment …' : 'Make the room'}</button>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s4);
    padding: clamp(var(--s4), 2vw, var(--s5));
    background: var(--panel);
    border: 1px solid var(--line);
    border-top: 4px solid var(--brass-bright);
    border-radius: var(--round-m);
  }
  h2 {
    font-size: var(--text-l);
  }
  .failure {
    color: var(--velvet);
  }
</style>
