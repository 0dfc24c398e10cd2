<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import type { World } from '../../lib/api/client';
  import { describeError } from '../../lib/api/plain';
  import { hasSave, loadCase, saveCase, startOver } from '../../lib/case/case';
  import Confirm from '../Confirm.svelte';

  /** Saves the player's case, loads it or starts it over. `onreplaced` is called once their talks are gone. */
  let { world, onreplaced }: { world: World; onreplaced: () => void } = $props();

  const saved = new Answer(() => hasSave(world), { keeps: true });
  let asked = $state<'load' | 'start over' | null>(null);
  let status = $state('');

  async function save(): Promise<void> {
    status = '';
    try {
      await saveCase(world);
      saved.again();
      status = 'Saved.';
    } catch (error) {
      status = describeError(error);
    }
  }

  async function replace(request: (world: World) => Promise<void>): Promise<void> {
    // The request closes the open talk, which may remove this component before the response arrives.
    const done = onreplaced;
    status = '';
    await request(world);
    done();
  }
</script>

<p class="saves">
  <button type="button" class="button small" onclick={save}>Save</button>
  <button type="button" class="button small" disabled={!saved.value} onclick={() => (asked = 'load')}>Load</button>
  <button type="button" class="button small" onclick={() => (asked = 'start over')}>Start over</button>
  <span class="soft" role="status">{status}</span>
</p>

{#if asked === 'load'}
  <Confirm title="Load your save?" text="Everything that was said in this world since you saved is deleted, and those notes with it." verb="Load" drop={() => replace(loadCase)} onclose={() => (asked = null)} />
{:else if asked === 'start over'}
  <Confirm title="Start over?" text="All your talks in this world are deleted, and your notes with them. A save is kept." verb="Start over" drop={() => replace(startOver)} onclose={() => (asked = null)} />
{/if}

<style>
  .saves {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s1);
    padding-bottom: var(--s3);
    font-size: var(--text-s);
  }
</style>
