<script lang="ts">
  import { cardFileOf } from '../../lib/characters/card';
  import { sentence } from '../../lib/editor/requests';
  import { me } from '../../lib/me.svelte';
  import CharacterPicker from '../characters/CharacterPicker.svelte';
  import Sheet from '../Sheet.svelte';

  /** Lets the user choose among their own characters. `take` is called with one card after the other. */
  let { label, take }: { label: string; take: (card: File) => Promise<void> | void } = $props();

  let isOpen = $state(false);
  let isBusy = $state(false);
  let chosen = $state.raw<readonly string[]>([]);
  let failure = $state<string | null>(null);

  async function add(): Promise<void> {
    isBusy = true;
    failure = null;
    try {
      for (const id of chosen) {
        await take(await cardFileOf(id));
        chosen = chosen.filter((other) => other !== id);
      }
      isOpen = false;
    } catch (error) {
      failure = sentence(error);
    }
    isBusy = false;
  }

  function onclose(): void {
    isOpen = false;
    chosen = [];
  }
</script>

{#if me.account && !me.isGuest}<button type="button" class="button small" onclick={() => (isOpen = true)}>{label}</button>{/if}
{#if isOpen}
  <Sheet title="Your characters" about="The world gets its own copy of each card. That copy is not private: whoever can reach this server can see it." {onclose}>
    <div class="editor-stack">
      <CharacterPicker bind:chosen />
      {#if failure}<p class="editor-failure" role="alert">{failure}</p>{/if}
      <div><button type="button" class="button primary" disabled={isBusy || chosen.length === 0} onclick={add}>{isBusy ? 'One moment …' : 'Add them'}</button></div>
    </div>
  </Sheet>
{/if}
