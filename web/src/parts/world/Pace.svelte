<script lang="ts">
  import { describe, type World } from '../../lib/api/client';
  import { questions } from '../../lib/api/questions';
  import { worlds } from '../../lib/worlds.svelte';

  interface Props {
    world: World;
    onfailure: (text: string | null) => void;
  }
  let { world, onfailure }: Props = $props();

  const PACES = [
    { pace: '0', name: '0 s' },
    { pace: '300ms', name: '0.3 s' },
    { pace: '700ms', name: '0.7 s' },
    { pace: '1s', name: '1 s' },
    { pace: '2s', name: '2 s' },
    { pace: '5s', name: '5 s' },
    { pace: '15s', name: '15 s' },
  ];
  const now = $derived(world.pace);
  const known = $derived(PACES.some(({ pace }) => pace === now));
  let busy = $state(false);

  async function set(pace: string): Promise<void> {
    busy = true;
    onfailure(null);
    try {
      worlds.put(await questions.setPace(world.name, pace));
    } catch (error) {
      onfailure(describe(error));
    } finally {
      busy = false;
    }
  }
</script>

<label class="pace">
  <span class="soft">{world.stage === 'map' ? 'Each move takes' : 'Each answer takes'}</span>
  <select class="field" value={now} disabled={busy} onchange={(event) => set(event.currentTarget.value)}>
    {#if !known}<option value={now}>{now || '–'}</option>{/if}
    {#each PACES as { pace, name } (pace)}<option value={pace}>{name}</option>{/each}
  </select>
</label>

<style>
  .pace {
    display: flex;
    align-items: center;
    gap: var(--s2);
    font-size: var(--text-s);
    line-height: 1.15;
  }
  .pace span {
    white-space: nowrap;
  }
  select {
    width: 6rem;
  }
</style>
