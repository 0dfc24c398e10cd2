<script lang="ts">
  import FastForward from '@lucide/svelte/icons/fast-forward';
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import RotateCcw from '@lucide/svelte/icons/rotate-ccw';
  import { tick, type Snippet } from 'svelte';
  import type { Playback } from '../../lib/companions/playback.svelte';
  import { theme } from '../../lib/theme.svelte';
  import Script from './Script.svelte';
  import Upshot from './Upshot.svelte';

  interface Props {
    playback: Playback;
    /** Content shown below the topic, and beside the buttons. */
    about: Snippet;
    children?: Snippet;
  }
  let { playback, about, children }: Props = $props();

  let log: HTMLElement | undefined = $state();

  const { conversation } = $derived(playback);
  const isOver = $derived(playback.done && !playback.running);
  const toggle = $derived.by(() => {
    if (playback.running) return { Icon: Pause, name: 'Pause', act: () => playback.pause() };
    return isOver ? { Icon: RotateCcw, name: 'Replay', act: () => playback.play() } : { Icon: Play, name: 'Go on', act: () => playback.resume() };
  });

  // Keep the last line in view, but start at the top if everything was shown at once.
  let wasPlayed = false;
  $effect(() => {
    void [playback.shown, playback.typing];
    wasPlayed ||= playback.running;
    if (wasPlayed) void tick().then(() => log?.scrollTo({ top: log.scrollHeight, behavior: theme.calm ? 'auto' : 'smooth' }));
  });
</script>

<section class="player" aria-labelledby="stage-title">
  <div class="bar">
    <div class="titles">
      <h2 id="stage-title" tabindex="-1">{conversation.topic}</h2>
      <p class="soft">{@render about()}</p>
    </div>
    <div class="controls">
      {@render children?.()}
      <button type="button" class="button small" onclick={toggle.act}><toggle.Icon size={16} aria-hidden="true" /> {toggle.name}</button>
      {#if !isOver}<button type="button" class="button small" onclick={() => playback.skip()}><FastForward size={16} aria-hidden="true" /> Skip</button>{/if}
    </div>
  </div>
  <!-- Screen readers announce it line by line, and it scrolls by keyboard. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="log" bind:this={log} tabindex="0" role="log" aria-label="What they say">
    <Script {conversation} lines={playback.lines} typing={playback.typing} over={isOver} />
    {#if isOver}<div class="end"><Upshot {conversation} /></div>{/if}
  </div>
</section>

<style>
  .player {
    display: grid;
    grid-template: auto minmax(8rem, 1fr) / minmax(0, 1fr);
    height: 100%;
  }
  .bar,
  .controls {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
  }
  .bar {
    padding: var(--s2) var(--s4);
    border-bottom: 1px solid var(--line);
  }
  .titles {
    flex: 1 1 9rem;
    min-width: 0;
  }
  h2 {
    font-size: var(--text-m);
    font-weight: 600;
  }
  h2::first-letter {
    text-transform: uppercase;
  }
  p {
    font-size: var(--text-xs);
  }
  .log {
    position: relative;
    contain: size;
    overflow-y: auto;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
    padding: var(--s4);
    background: var(--wall-high);
  }
  .log:focus-visible {
    outline-offset: -2px;
  }
  .end {
    margin-top: var(--s4);
  }
</style>
