<script lang="ts" generics="Line extends { id: string; text: string }">
  import ArrowDown from '@lucide/svelte/icons/arrow-down';
  import { type Snippet, untrack } from 'svelte';
  import type { World } from '../../lib/api/client';
  import { plural } from '../../lib/format';
  import { whoSpeaks } from '../../lib/model/voices';
  import type { Passage, Reader } from '../../lib/reading/reader.svelte';
  import { to } from '../../lib/route';
  import { sized } from '../../lib/size';
  import { worlds } from '../../lib/worlds.svelte';
  import Later from '../Later.svelte';
  import ConnectButton from '../model/ConnectButton.svelte';
  import PauseButton from '../world/PauseButton.svelte';

  interface Props {
    world: World;
    reader: Reader<Line>;
    /** The latest error, which the column shows above its buttons. */
    failure?: string | null;
    /** Content shown beside the note that says who writes the lines. */
    head?: Snippet;
    passage: Snippet<[Passage<Line>]>;
    /** A message that explains why there is nothing to read, or null if none is needed. */
    silence: string | null;
    actions: Snippet;
  }
  let { world, reader, failure = $bindable(null), head, passage, silence, actions }: Props = $props();

  /** Within this distance of the end counts as being at the end. */
  const NEAR_PX = 48;

  /** Roles can come and go, and with them characters and models. */
  const REFRESH_MS = 30_000;

  const ownLifeSwitch = () => import('../model/OwnLifeSwitch.svelte');

  let list: HTMLElement | undefined = $state();
  let isHeld = $state(false);
  /** The user has scrolled back to earlier lines. */
  let isBack = $state(false);
  let top = 0;

  $effect(() => {
    const holds = isHeld || isBack || world.paused;
    untrack(() => reader.hold(holds));
  });

  $effect(() => {
    const timer = setInterval(() => document.hidden || void worlds.refresh(), REFRESH_MS);
    return () => clearInterval(timer);
  });

  function toEnd(): void {
    if (!list || isBack) return;
    list.scrollTop = list.scrollHeight;
    top = list.scrollTop;
  }

  function scrolled(): void {
    if (!list) return;
    const away = list.scrollHeight - list.clientHeight - list.scrollTop;
    if (away <= NEAR_PX) isBack = false;
    else if (list.scrollTop < top - 2) isBack = true;
  }

  function follow(): void {
    isBack = false;
    toEnd();
    list?.focus({ preventScroll: true });
  }
</script>

<section class="transcript" aria-label="What is said">
  <div class="head">
    <div class="who-speaks">
      <p class="soft voice">{whoSpeaks(world)}</p>
      {#if !world.model && world.takesModel}<ConnectButton inline />{/if}
    </div>
    {@render head?.()}
    <button type="button" class={['skip', { idle: reader.waiting < 2 }]} onclick={() => { reader.catchUp(); follow(); }}>Skip ahead</button>
  </div>
  {#if world.mayOperate && world.ownLife?.canSwitch}
    <div class="own-life"><Later load={ownLifeSwitch} props={{ world: world.name, life: world.ownLife, label: 'Use the model between characters' }} as="sheet" /></div>
  {/if}
  <!-- Shown below the lines but before them in tab order, since the lines may hold hundreds of links. -->
  <div class="foot">
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    {@render actions()}
    <PauseButton {world} bind:isHeld onfailure={(text) => (failure = text)} />
  </div>
  <div class="body" {@attach sized(toEnd)}>
    <!-- A region that scrolls must be reachable by keyboard. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="scroll" bind:this={list} onscroll={scrolled} role="log" aria-live="off" aria-label="Transcript" tabindex="0">
      <div {@attach sized(toEnd)}>
        {#if reader.passages.length > 1}<p class="soft note">All that was said before is in <a href={to.past(world.name)}>Past</a>.</p>{/if}
        {#each reader.passages as one (one.key)}{@render passage(one)}{/each}
        {#if world.paused}
          <p class="soft note">The world is paused: nobody says a word until it goes on.</p>
        {:else if silence}
          <p class="soft note silence">{silence}</p>
        {/if}
      </div>
    </div>
    {#if isBack}
      <button type="button" class="button primary small fresh" onclick={follow}>
        <ArrowDown size={16} aria-hidden="true" />
        {reader.waiting > 0 ? plural(reader.waiting, 'new line') : 'Read on'}
      </button>
    {/if}
  </div>
</section>

<style>
  .transcript {
    display: grid;
    grid-template: auto auto minmax(0, 1fr) auto / minmax(0, 1fr);
  }
  .head {
    container: head / inline-size;
    position: relative;
    display: flex;
    align-items: center;
    gap: var(--s3);
    height: 2.25rem;
    padding-inline: var(--s4);
    border-bottom: 1px solid var(--line);
    font-size: var(--text-xs);
  }
  .who-speaks {
    flex: 1;
    display: flex;
    align-items: center;
    gap: 0 var(--s3);
    min-width: 0;
  }
  .voice {
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  /*
   * Too narrow for all four in one row. The layout doesn't depend on who is talking, so that
   * nothing jumps.
   */
  @container head (width < 25rem) {
    .who-speaks {
      flex-direction: column;
      align-items: start;
      line-height: 1.15;
    }
    .who-speaks :global(.inline) {
      margin-block: -0.4rem;
    }
  }
  .skip {
    flex: none;
    min-height: 1.75rem;
    text-decoration: underline var(--line-strong);
    text-underline-offset: 0.2em;
  }
  .idle {
    visibility: hidden;
  }
  .own-life {
    padding: 0 var(--s4) var(--s1);
    border-bottom: 1px solid var(--line);
    font-size: var(--text-xs);
  }
  .body {
    grid-row: 3;
    position: relative;
  }
  .scroll {
    position: absolute;
    inset: 0;
    overflow-y: auto;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
    contain: strict;
    padding: 0 var(--s4) var(--s1);
    scroll-padding-top: 4rem;
  }
  .scroll:focus-visible {
    outline-offset: -2px;
  }
  .note {
    padding-block: var(--s3);
    font-size: var(--text-s);
  }
  .fresh {
    position: absolute;
    z-index: 2;
    left: 50%;
    bottom: var(--s3);
    translate: -50% 0;
    box-shadow: var(--shadow);
  }
  .foot {
    grid-row: 4;
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
    padding: var(--s2) var(--s4);
    border-top: 1px solid var(--line);
  }
  /* On a small phone the column may end below the screen. */
  @media (width <= 46rem) {
    .foot {
      position: sticky;
      bottom: var(--bar);
      background: var(--panel);
    }
  }
  /* A small phone needs the room for the lines. */
  @media (width <= 46rem) and (height <= 50rem) {
    .head {
      display: none;
    }
  }
  .foot :global(.button) {
    min-height: 2.5rem;
    font-size: var(--text-s);
  }
  .failure {
    flex-basis: 100%;
    font-size: var(--text-s);
  }
</style>
