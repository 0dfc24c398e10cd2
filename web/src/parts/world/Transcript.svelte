<script lang="ts">
  import ArrowDown from '@lucide/svelte/icons/arrow-down';
  import { tick, untrack } from 'svelte';
  import type { Message } from '../../lib/api/client';
  import { plural } from '../../lib/format';
  import { to } from '../../lib/route';
  import Line from '../conversations/Line.svelte';

  interface Props {
    lines: readonly Message[];
    ready: boolean;
    /** Messages that ever came: what is new while the reader looks at older ones. */
    heard: number;
    onmessage: (message: Message) => void;
  }
  let { lines, ready, heard, onmessage }: Props = $props();

  /** Lines on the page: when there are more, the oldest go, many at a time. */
  const SHOWN_MAX = 150;
  const SHOWN_MIN = 90;
  /** So near to the end counts as the end. */
  const NEAR_PX = 48;
  /** Browsers can't scroll through any height. */
  const LEAD_PX_MAX = 2_000_000;

  let list: HTMLElement | undefined = $state();
  let shown = $state.raw<readonly Message[]>([]);
  /** Room of the lines that went, so that those which stay do not jump. */
  let lead = $state(0);
  /** What was heard when the reader began to look at older lines; null while the page follows. */
  let held = $state<number | null>(null);
  const fresh = $derived(held === null ? 0 : heard - held);
  let expected = -1;

  $effect.pre(() => {
    const all = lines;
    if (held === null) untrack(() => advance(all));
  });
  $effect(() => {
    void shown;
    if (held === null) void tick().then(toEnd);
  });

  function advance(all: readonly Message[]): void {
    const from = all.findIndex((message) => message.id === shown[0]?.id);
    let next = all.length <= SHOWN_MAX ? all : from < 0 ? all.slice(-SHOWN_MIN) : all.slice(from);
    if (next.length > SHOWN_MAX) next = next.slice(-SHOWN_MIN);
    lead += heightUpTo(next[0]?.id);
    if (lead > LEAD_PX_MAX) lead = 0;
    shown = next;
  }

  /** The height of the lines before this one, as they are on the page now. */
  function heightUpTo(id: string | undefined): number {
    if (id === undefined || id === shown[0]?.id) return 0;
    const stays = list?.querySelector<HTMLElement>(`[id="m-${CSS.escape(id)}"]`);
    const first = list?.querySelector<HTMLElement>('.line');
    return stays && first ? stays.offsetTop - first.offsetTop : 0;
  }

  function toEnd(): void {
    if (!list || held !== null) return;
    list.scrollTop = list.scrollHeight;
    expected = list.scrollTop;
  }

  function scrolled(): void {
    if (!list || Math.abs(list.scrollTop - expected) < 2) return;
    const away = list.scrollHeight - list.clientHeight - list.scrollTop;
    if (held === null && away > NEAR_PX) hold();
    else if (held !== null && away <= 2) held = null;
  }

  function hold(): void {
    held = heard;
    const above = lead;
    lead = 0;
    void tick().then(() => list?.scrollBy(0, -above));
  }

  function follow(): void {
    held = null;
    list?.focus({ preventScroll: true });
  }
</script>

<div class="transcript">
  <!-- A region that scrolls must be reachable by keyboard. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="scroll" class:held={held !== null} bind:this={list} onscroll={scrolled} role="log" aria-live="off" aria-label="Transcript" tabindex="0">
    {#if !ready}
      <p class="soft empty">Listening …</p>
    {:else if shown.length === 0}
      <p class="soft empty">Nothing has been said yet. Start a conversation, and it is written down here.</p>
    {:else}
      {#if held !== null}
        <p class="soft earlier">What was said before is in <a href={to.conversations()}>Conversations</a>.</p>
      {/if}
      <ol class="lines" style:padding-top="{lead}px">
        {#each shown as message (message.id)}
          <Line {message} {onmessage} />
        {/each}
      </ol>
    {/if}
  </div>
  {#if held !== null}
    <button type="button" class="button primary small fresh" onclick={follow}>
      <ArrowDown size={16} aria-hidden="true" />
      {fresh > 0 ? plural(fresh, 'new line') : 'Follow again'}
    </button>
  {/if}
</div>

<style>
  .transcript {
    position: relative;
    min-height: 0;
  }
  .scroll {
    position: absolute;
    inset: 0;
    overflow-y: auto;
    overscroll-behavior: contain;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
    overflow-anchor: none;
    contain: strict;
    padding: var(--s3) var(--s4) var(--s5);
  }
  .held {
    overflow-anchor: auto;
  }
  .scroll:focus-visible {
    outline-offset: -2px;
  }
  .empty {
    padding-block: var(--s4);
  }
  .earlier {
    font-size: var(--text-s);
  }
  .lines {
    display: grid;
  }
  /* Older lines cost nothing while they are out of sight; they keep the height that they had. */
  .lines > :global(.line) {
    contain-intrinsic-block-size: auto 4.5rem;
  }
  .lines > :global(.line:nth-last-child(n + 25)) {
    content-visibility: auto;
  }
  .fresh {
    position: absolute;
    left: 50%;
    bottom: var(--s3);
    translate: -50% 0;
    box-shadow: var(--shadow);
  }
</style>
