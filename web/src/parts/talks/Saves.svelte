<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import { describeError } from '../../lib/api/plain';
  import { clock } from '../../lib/clock.svelte';
  import { moment } from '../../lib/figures';
  import { plural } from '../../lib/format';
  import { listSaves, loadSave, OWN_SAVE, type Save, startOver, writeSave } from '../../lib/talks/saves';
  import Confirm from '../Confirm.svelte';
  import ConfirmButton from '../ConfirmButton.svelte';

  /** Saves the player's game in a world, loads it or starts it over. `onreplaced` is called once their talks are gone. */
  let { world, onreplaced }: { world: string; onreplaced: () => void } = $props();

  const DELETED = 'Your present talks in this world are deleted, with all that you have found out or gained in them. Those that another person has joined stay as they are.';

  const saves = new Answer(() => listSaves(world), { keeps: true });
  /** The save that a new one would replace. */
  let replaced = $state.raw<Save | null>(null);
  let isSaving = $state(false);
  let status = $state('');

  const contentsOf = ({ lines, saved_at }: Save): string => `${plural(lines, 'line')}, saved ${moment(saved_at, clock.now)}`;

  async function write(): Promise<void> {
    await writeSave(world);
    saves.value = await listSaves(world);
    status = 'Saved.';
  }

  async function save(): Promise<void> {
    if (isSaving) return;
    isSaving = true;
    status = '';
    try {
      // The player may have saved on another device since the list was read.
      saves.value = await listSaves(world);
      replaced = saves.value.find(({ name }) => name === OWN_SAVE) ?? null;
      if (replaced === null) await write();
    } catch (error) {
      status = describeError(error);
    }
    isSaving = false;
  }

  async function replace(request: () => Promise<void>): Promise<void> {
    // The request closes the open talk, which may remove this component before the response arrives.
    const done = onreplaced;
    status = '';
    await request();
    done();
  }
</script>

<div class="saves">
  <p>
    <button type="button" class="button small" onclick={save}>Save</button>
    <ConfirmButton question={{ title: 'Start over?', text: `${DELETED} Your saves are kept.`, verb: 'Start over' }} drop={() => replace(() => startOver(world))}>Start over</ConfirmButton>
    <span class="soft" role="status">{status || saves.failure}</span>
  </p>
  {#if saves.value?.length}
    <ul aria-label="Your saves">
      {#each saves.value as one (one.name)}
        <li>
          <ConfirmButton question={{ title: 'Load this save?', text: `It has ${contentsOf(one)}. ${DELETED}`, verb: 'Load' }} drop={() => replace(() => loadSave(world, one.name))}>
            Load{#if one.name !== OWN_SAVE}<span class="hidden-text">&nbsp;{one.name}</span>{/if}
          </ConfirmButton>
          <span>{#if saves.value.length > 1 || one.name !== OWN_SAVE}<bdi>{one.name}</bdi>:{/if} <span class="soft">{contentsOf(one)}</span></span>
        </li>
      {/each}
    </ul>
  {/if}
</div>

{#if replaced}
  <Confirm title="Replace your save?" text="It has {contentsOf(replaced)}. You can’t go back to it afterwards." verb="Replace" drop={write} onclose={() => (replaced = null)} />
{/if}

<style>
  .saves,
  ul {
    display: grid;
    gap: var(--s1);
  }
  .saves {
    padding-bottom: var(--s3);
    font-size: var(--text-s);
  }
  p {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s1);
  }
  li {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    gap: var(--s2);
    overflow-wrap: anywhere;
  }
</style>
