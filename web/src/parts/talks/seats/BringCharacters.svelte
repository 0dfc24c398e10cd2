<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import type { World } from '../../../lib/api/client';
  import { describeError } from '../../../lib/api/plain';
  import type { Likeness } from '../../../lib/talks/rooms';
  import type { Talk } from '../../../lib/talks/talk.svelte';
  import CharacterPicker from '../../characters/CharacterPicker.svelte';

  interface Props {
    talk: Talk;
    world: World | null | undefined;
    seated: readonly Likeness[];
    /** Only one can be chosen. */
    isSingle?: boolean;
  }
  let { talk, world, seated, isSingle = false }: Props = $props();

  let opener: HTMLElement | undefined = $state();
  let isOpen = $state(false);
  let chosen = $state.raw<readonly string[]>([]);
  let busy = $state(false);
  let failure = $state<string | null>(null);

  async function bring(): Promise<void> {
    busy = true;
    failure = null;
    try {
      for (const key of chosen) {
        await talk.bring(key);
        chosen = chosen.filter((other) => other !== key);
      }
      isOpen = false;
      opener?.focus();
    } catch (error) {
      failure = describeError(error);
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
    <div class="picker">
      <p class="soft">A character who joins now knows nothing of what was said before.</p>
      {#if isSingle}<p class="soft">Choose one. You can bring more once the talk is a table.</p>{/if}
      <CharacterPicker {world} {seated} {isSingle} bind:chosen />
      {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
      <button type="button" class="button small primary" onclick={bring} disabled={busy || chosen.length === 0}>Bring them</button>
    </div>
  {/if}
{/if}

<style>
  .button {
    justify-self: start;
  }
  .picker {
    display: grid;
    gap: var(--s2);
  }
</style>
