<script lang="ts">
  import { onMount } from 'svelte';
  import { describeError } from '../../lib/api/plain';
  import { me } from '../../lib/me.svelte';
  import type { RoomTalk } from '../../lib/talks/room.svelte';
  import { personas } from '../../lib/you/personas.svelte';
  import GuestName from './GuestName.svelte';

  // Offers an invited person their default persona, or asks for a name. The persona is not applied unasked, because
  // the others at the table see it.
  let { talk }: { talk: RoomTalk } = $props();

  let isDeclined = $state(false);
  const usual = $derived(personas().in(null));

  onMount(() => void personas().load());

  async function choose(persona: string): Promise<void> {
    try {
      await talk.change({ persona });
      document.getElementById('words')?.focus();
    } catch (error) {
      talk.failure = describeError(error);
    }
  }
</script>

{#if personas().all && talk.details && !talk.details.persona}
  {#if usual && !isDeclined}
    <p>
      <button type="button" class="button small" onclick={() => choose(usual.id)}>Take part as {usual.name}</button>
      <button type="button" class="button small" onclick={() => (isDeclined = true)}>Stay myself</button>
    </p>
  {:else if !me.account?.chosenName}
    <GuestName {talk} />
  {/if}
{/if}

<style>
  p {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
    padding-bottom: var(--s2);
  }
  button {
    white-space: normal;
  }
</style>
