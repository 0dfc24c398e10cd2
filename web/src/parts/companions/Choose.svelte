<script lang="ts">
  import { describeError } from '../../lib/api/plain';
  import type { Companions } from '../../lib/companions/companions.svelte';
  import Starters from './Starters.svelte';

  let { owned }: { owned: Companions } = $props();

  let chosen = $state<string | null>(null);
  let name = $state('');
  let failure = $state<string | null>(null);

  const again = $derived(owned.runaways.length > 0 || (owned.moods?.companions.length ?? 0) > 0);

  async function choose(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    failure = null;
    try {
      if (chosen !== null) await owned.choose(chosen, name.trim());
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

<form onsubmit={choose} aria-labelledby="choose-title">
  <h2 id="choose-title">{again ? 'Who moves in now?' : 'Who moves in first?'}</h2>
  <p class="soft">Others move in with them. They talk while you are away, fall out, and make up.</p>
  <Starters world={owned.world} legend="Choose one" isRequired bind:chosen bind:name />
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <button type="submit" class="button primary" disabled={owned.settling}>{owned.settling ? 'Moving in …' : 'Let them move in'}</button>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
    padding: var(--s4);
  }
  h2 {
    font-size: var(--text-l);
  }
</style>
