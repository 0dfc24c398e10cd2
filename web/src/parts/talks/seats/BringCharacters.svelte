<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { plainly } from '../../../lib/api/plain';
  import { rooms, type Room } from '../../../lib/talks/rooms';
  import { worlds } from '../../../lib/worlds.svelte';
  import CharacterPicker from './CharacterPicker.svelte';

  let { room }: { room: Room } = $props();

  let opener: HTMLElement | undefined = $state();
  let isOpen = $state(false);
  let chosen = $state.raw<readonly string[]>([]);
  let busy = $state(false);
  let failure = $state<string | null>(null);

  const world = $derived(worlds.all?.find(({ name }) => name === room.world));

  async function bring(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    busy = true;
    failure = null;
    try {
      for (const key of chosen) {
        await rooms.addCharacter(room.id, key);
        chosen = chosen.filter((other) => other !== key);
      }
      isOpen = false;
      opener?.focus();
    } catch (error) {
      failure = plainly(error);
    } finally {
      busy = false;
    }
  }
</script>

{#if world}
  <button type="button" class="button small" aria-expanded={isOpen} bind:this={opener} onclick={() => (isOpen = !isOpen)}>
    <Plus size={16} aria-hidden="true" /> Bring a character
  </button>
  {#if isOpen}
    <form onsubmit={bring}>
      <CharacterPicker {world} legend="Whoever comes now knows nothing of what was said." seated={room.members} bind:chosen />
      {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
      <button type="submit" class="button small primary" disabled={busy || chosen.length === 0}>Bring them</button>
    </form>
  {/if}
{/if}

<style>
  .button {
    justify-self: start;
  }
  form {
    display: grid;
    gap: var(--s2);
  }
  .failure {
    color: var(--velvet);
  }
</style>
