<script lang="ts">
  import type { World } from '../../lib/api/client';
  import { ACTIVE_MAX, type LiveWorld } from '../../lib/world/world.svelte';
  import Later from '../Later.svelte';

  let { world, live }: { world: World; live: LiveWorld } = $props();

  const list = () => import('./TalkingList.svelte');

  let open = $state(false);
  let summary: HTMLElement | undefined = $state();
  const count = $derived(live.active.length);

  function shut(): void {
    open = false;
    summary?.focus();
  }
</script>

<svelte:window onkeydown={({ key }) => key === 'Escape' && open && shut()} />

{#if count > 0 || open}
  <details class="tables" bind:open>
    <summary bind:this={summary} class="figure">Talking now: {count < ACTIVE_MAX ? count : 'many'}</summary>
    {#if open}<Later load={list} props={{ world, live, onchosen: shut }} as="sheet" />{/if}
  </details>
{/if}

<style>
  summary {
    line-height: 1.75rem;
    white-space: nowrap;
    cursor: pointer;
  }
</style>
