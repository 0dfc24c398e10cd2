<script lang="ts">
  import { untrack } from 'svelte';
  import type { World } from '../../lib/api/client';
  import { describeError } from '../../lib/api/plain';
  import { fetchSample, type CompanionConversation } from '../../lib/companions/companions.svelte';
  import { Playback } from '../../lib/companions/playback.svelte';
  import { theme } from '../../lib/theme.svelte';
  import Later from '../Later.svelte';
  import StageAndColumn from '../world/StageAndColumn.svelte';
  import PlayedScene from './PlayedScene.svelte';
  import Player from './Player.svelte';
  import Scene from './Scene.svelte';

  let { world }: { world: World } = $props();

  /** How long a sample's outcome is shown before the next one starts. */
  const BETWEEN_MS = 7_000;
  const RETRY_MS = 3_000;
  /** A visit begins with one of this many samples. */
  const FIRST_ROUNDS = 1_000;
  const loadSheet = () => import('./MoveInSheet.svelte');

  let conversation = $state.raw<CompanionConversation | null>(null);
  let failure = $state<string | null>(null);
  let round = $state(Math.floor(Math.random() * FIRST_ROUNDS));
  let opened = $state<'new' | 'known' | null>(null);

  const name = $derived(world.name);
  const playback = $derived(conversation && new Playback(conversation, () => undefined));

  $effect(() => {
    const wanted = { name, round };
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isCurrent = true;
    async function load(): Promise<void> {
      try {
        const sample = await fetchSample(wanted.name, wanted.round);
        if (isCurrent) conversation = sample;
      } catch (error) {
        failure = describeError(error);
        if (isCurrent) timer = setTimeout(load, RETRY_MS);
      }
    }
    void load();
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  });
  $effect(() => {
    const played = playback;
    untrack(() => (theme.calm ? played?.skip() : played?.play()));
    return () => played?.leave();
  });
  $effect(() => {
    if (theme.calm || !playback?.done || playback.running) return;
    const timer = setTimeout(() => (round += 1), BETWEEN_MS);
    return () => clearTimeout(timer);
  });
</script>

<StageAndColumn>
  {#snippet stage()}
    {#if playback}<PlayedScene {playback} />{:else}<Scene world={world.name} people={[]} at={Date.now()} />{/if}
  {/snippet}
  {#snippet column()}
    <div class="sample">
      <div class="invitation">
        <p>Your companions talk while you are away, and only you hear them.</p>
        <button type="button" class="button primary" onclick={() => (opened = 'new')}>Choose your first companion</button>
        <button type="button" class="button" onclick={() => (opened = 'known')}>Sign in</button>
      </div>
      {#if playback}
        <Player {playback}>{#snippet about()}A made-up sample{/snippet}</Player>
      {:else}
        <p class="soft waiting" role="status">{failure ?? 'One moment …'}</p>
      {/if}
    </div>
  {/snippet}
</StageAndColumn>

{#if opened}<Later load={loadSheet} props={{ world, isNew: opened === 'new', onclose: () => (opened = null) }} as="sheet" />{/if}

<style>
  .sample {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  }
  .invitation {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
    padding: var(--s3) var(--s4);
    border-bottom: 1px solid var(--line);
  }
  .invitation p {
    flex-basis: 100%;
    font-size: var(--text-s);
  }
  .primary {
    flex: 1;
  }
</style>
