<script lang="ts">
  import ArrowDown from '@lucide/svelte/icons/arrow-down';
  import ArrowUpToLine from '@lucide/svelte/icons/arrow-up-to-line';
  import { flushSync, untrack, type Snippet } from 'svelte';
  import { describeError } from '../../lib/api/plain';
  import { router } from '../../lib/router.svelte';
  import { anchorOf, lineOfHash, type TalkLine } from '../../lib/talks/lines';
  import { asBegun, saidSince } from '../../lib/talks/overtaking';
  import type { Talk } from '../../lib/talks/talk.svelte';
  import { LineWindow, STEP } from '../../lib/talks/window.svelte';
  import WithheldNotice from './WithheldNotice.svelte';

  interface Props {
    talk: Talk;
    /**
     * Snippets for the start of the talk, each line (given with the previous line), the answer
     * being written, and the end of the talk.
     */
    beginning: Snippet;
    line: Snippet<[TalkLine, TalkLine | undefined]>;
    typing: Snippet;
    ending: Snippet;
  }
  let { talk, beginning, line, typing, ending }: Props = $props();

  /** The distance from the end that counts as the end, and the distance from an edge at which more lines load. */
  const NEAR_PX = 80;
  const EDGE_PX = 600;

  const view = new LineWindow(() => talk.lines);
  let list: HTMLElement | undefined = $state();
  let follows = $state(true);
  let isLoading = $state(false);
  /** The height available to the talk, and the height of its lines. Both change with each new line, window and font. */
  let listHeight = $state(0);
  let linesHeight = $state(0);
  /** Those heights when the list was last scrolled to its end. */
  let heights = [0, 0];

  const shown = $derived(talk.lines.slice(view.start, view.end));
  const before = $derived(new Map(shown.map(({ id }, at) => [id, talk.lines[view.start + at - 1]])));
  const isTyping = $derived(talk.typing !== null && view.isAtEnd);
  const answered = $derived(talk.typing?.answers ?? null);
  /**
   * Null stands for the answer being written. It is in the same keyed list as the lines, so that
   * reordering recreates neither.
   */
  const items = $derived.by(() => {
    const lines: (TalkLine | null)[] = asBegun(shown, talk.overtakers);
    if (!isTyping) return lines;
    const later = saidSince(shown, answered);
    return [...lines.slice(0, lines.length - later.length), null, ...later];
  });
  const isAtStart = $derived(view.start === 0 && !talk.hasEarlier);
  const wanted = $derived(lineOfHash(router.hash));

  // The text box grows with the draft, so scroll as soon as the draft changes. Waiting for the new
  // heights would briefly make the resize look as if the user had scrolled.
  $effect(() => {
    void [listHeight, linesHeight, shown, talk.draft];
    untrack(toEnd);
  });
  $effect(() => talk.marks.show(shown));
  $effect(() => {
    const id = wanted;
    if (id !== null && talk.isLoaded) untrack(() => void goTo(id));
  });

  /** Scrolls to the latest line and keeps following new lines. */
  export function follow(): void {
    follows = true;
    flushSync(() => view.follow());
    toEnd();
  }

  function toEnd(): void {
    if (!list || !follows) return;
    // A greeting is read from its beginning.
    const hasBegun = talk.lines.length + talk.unsent.length > 0 || isTyping || talk.draft !== '';
    if (hasBegun) list.scrollTop = list.scrollHeight;
    heights = [list.clientHeight, list.scrollHeight];
  }

  function scrolled(): void {
    if (!list) return;
    // If the heights changed, a resize moved it, not the reader.
    if (follows && (list.clientHeight !== heights[0] || list.scrollHeight !== heights[1])) {
      toEnd();
      return;
    }
    const belowPx = list.scrollHeight - list.clientHeight - list.scrollTop;
    if (view.isAtEnd && belowPx < NEAR_PX) {
      if (!follows) follow();
      return;
    }
    follows = false;
    view.hold();
    if (list.scrollTop < EDGE_PX) void showEarlier();
    else if (belowPx < EDGE_PX && !view.isAtEnd) keepingPosition(() => view.later());
  }

  /** Applies a change to the visible lines while keeping the scroll position at the same line. */
  function keepingPosition(change: () => void): void {
    if (!list) return;
    const { top } = list.getBoundingClientRect();
    const anchor = [...list.querySelectorAll('li[id]')].find((item) => item.getBoundingClientRect().bottom > top);
    const topBefore = anchor?.getBoundingClientRect().top ?? 0;
    flushSync(change);
    if (anchor?.isConnected) list.scrollTop += anchor.getBoundingClientRect().top - topBefore;
  }

  /** False if lines were already loading, or failed to load. */
  async function load(request: () => Promise<void>): Promise<boolean> {
    if (isLoading) return false;
    follows = false;
    view.hold();
    isLoading = true;
    try {
      await request();
      return true;
    } catch (error) {
      talk.failure = describeError(error);
      return false;
    } finally {
      isLoading = false;
    }
  }

  async function showEarlier(): Promise<void> {
    if (isAtStart || (view.start < STEP && talk.hasEarlier && !(await load(() => talk.loadEarlier())))) return;
    follows = false;
    keepingPosition(() => view.earlier());
  }

  /** Shows this line, or else the first. */
  async function goTo(id: string | null): Promise<void> {
    if (!(await load(() => talk.loadBackTo(id))) || !list) return;
    const index = id === null ? 0 : talk.lines.findIndex((one) => one.id === id && !one.isDeleted);
    if (index < 0) {
      talk.failure = 'That line is not in this talk any more.';
      follow();
      return;
    }
    flushSync(() => view.around(index));
    const item = id === null ? null : document.getElementById(anchorOf(id));
    list.scrollTop = item ? item.offsetTop - list.clientHeight / 3 : 0;
    (item ?? list).focus({ preventScroll: true });
    follows = view.isAtEnd && list.scrollHeight - list.clientHeight - list.scrollTop < 1;
    heights = [list.clientHeight, list.scrollHeight];
  }

  function showWithheld(id: string): void {
    pressed(() => goTo(id));
    talk.marks.acknowledge(id);
  }

  /** Moves the focus to the list first, because the pressed button is about to disappear. */
  function pressed(action: () => unknown): void {
    list?.focus({ preventScroll: true });
    void action();
  }
</script>

<svelte:document onvisibilitychange={() => document.hidden || talk.marks.invalidate()} />

<div class="log">
  <!-- A region that scrolls must be reachable by keyboard. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="scroll" bind:this={list} bind:clientHeight={listHeight} onscroll={scrolled} role="log" aria-live={follows ? 'polite' : 'off'} aria-label="What was said" tabindex="0">
    <ol class="lines" bind:clientHeight={linesHeight}>
      {#if isAtStart}
        {@render beginning()}
      {:else}
        <li class="more"><button type="button" class="button small" onclick={() => pressed(showEarlier)}>{isLoading ? 'One moment …' : 'Earlier lines'}</button></li>
      {/if}
      {#each items as one (one?.id ?? 'typing')}
        {#if one}{@render line(one, before.get(one.id))}{:else}{@render typing()}{/if}
      {/each}
      {#if view.isAtEnd}
        {@render ending()}
      {:else}
        <li class="more"><button type="button" class="button small" onclick={() => pressed(() => keepingPosition(() => view.later()))}>Later lines</button></li>
      {/if}
    </ol>
  </div>
  <WithheldNotice lines={talk.marks.unnoticed} onshow={showWithheld} ondismiss={() => pressed(() => talk.marks.acknowledgeAll())} />
  {#if !follows}
    <div class="jumps">
      {#if !isAtStart}
        <button type="button" class="button small" disabled={isLoading} onclick={() => pressed(() => goTo(null))}><ArrowUpToLine size={16} aria-hidden="true" /> To the beginning</button>
      {/if}
      <button type="button" class="button small" onclick={() => pressed(follow)}><ArrowDown size={16} aria-hidden="true" /> To the latest</button>
    </div>
  {/if}
</div>

<style>
  .log {
    position: relative;
  }
  /* Typing in the box below must not trigger a new layout of the log. */
  .scroll {
    position: absolute;
    inset: 0;
    contain: strict;
    overflow-y: auto;
    overflow-anchor: none;
    overscroll-behavior: contain;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
    padding: var(--s5) clamp(var(--s3), 2vw, var(--s5));
  }
  .scroll:focus-visible {
    outline-offset: -2px;
  }
  .lines {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
    max-width: 46rem;
    min-height: 100%;
    margin-inline: auto;
    align-content: end;
  }
  .more {
    justify-self: center;
  }
  .jumps {
    position: absolute;
    bottom: var(--s3);
    left: 50%;
    translate: -50%;
    display: flex;
    gap: var(--s2);
  }
  .jumps .button,
  .jumps .button:hover:not(:disabled) {
    border-radius: var(--round-full);
    background: var(--panel);
    box-shadow: var(--shadow);
  }
  @media (height <= 30rem) {
    .scroll {
      padding-block: var(--s3);
    }
  }
</style>
