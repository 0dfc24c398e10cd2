<script lang="ts">
  import type { World } from '../../lib/api/client';
  import { modelRequests } from '../../lib/model/requests';
  import { worlds } from '../../lib/worlds.svelte';
  import SavedSwitch from '../SavedSwitch.svelte';

  /** For the operator: whether the characters of a world use the model among themselves. */
  let { world, life, label }: { world: string; life: NonNullable<World['ownLife']>; label: string } = $props();

  const meaning = $derived.by(() => {
    const rate = life.callsPerHour === null ? 'A call for each conversation' : `Up to ${life.callsPerHour.toLocaleString('en')} calls an hour`;
    const limit = life.callsPerDayMax === null ? 'no daily limit on calls' : `${life.callsPerDayMax.toLocaleString('en')} a day`;
    return `${rate}, ${limit}.${life.scriptedWhenWatched ? ' Conversations that you or the server start already use the model.' : ''}`;
  });

  async function save(usesModel: boolean): Promise<void> {
    await modelRequests.switchOwnLife(world, usesModel);
    await worlds.changed();
  }
</script>

<div><SavedSwitch {label} isOn={life.usesModel && !life.scriptedWhenWatched} {meaning} {save} /></div>

<style>
  div :global(label) {
    min-height: 1.75rem;
  }
  div :global(p[role]) {
    padding-left: calc(1.125rem + var(--s2));
    font-size: var(--text-xs);
  }
</style>
