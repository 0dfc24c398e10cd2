<script lang="ts">
  import { tick, type Snippet } from 'svelte';

  interface Props {
    /** What is being written below: its box takes room from the list. */
    draft: string;
    /** The items of the list. */
    children: Snippet;
  }
  let { draft, children }: Props = $props();

  /** So near to the end counts as the end. */
  const NEAR_PX = 80;

  let list: HTMLElement | undefined = $state();
  let follows = true;
  /** What the window leaves to the talk, and what its lines take: both change with every new line, window and font. */
  let listHeight = $state(0);
  let linesHeight = $state(0);
  /** The same when the list was last at its end. */
  let heights = [0, 0];

  // The box grows with its text. Waiting for the heights would leave a moment in which a window that was moved looks
  // like a reader who scrolled.
  $effect(() => {
    void [listHeight, linesHeight, draft];
    toEnd();
  });

  /** Keeps the latest line in sight again, wherever the reader had scrolled. */
  export function follow(): void {
    follows = true;
  }

  /** Leaves the reader at the same line while `prepend` adds lines above it. */
  export async function keepPosition(prepend: () => void): Promise<void> {
    if (!list) return;
    follows = false;
    const belowPx = list.scrollHeight - list.scrollTop;
    prepend();
    await tick();
    list.scrollTop = list.scrollHeight - belowPx;
    list.focus({ preventScroll: true });
  }

  function toEnd(): void {
    if (!list || !follows) return;
    list.scrollTop = list.scrollHeight;
    heights = [list.clientHeight, list.scrollHeight];
  }

  function scrolled(): void {
    if (!list) return;
    // With other heights it was moved by the window's new size, not by the reader.
    if (follows && (list.clientHeight !== heights[0] || list.scrollHeight !== heights[1])) toEnd();
    else follows = list.scrollHeight - list.clientHeight - list.scrollTop < NEAR_PX;
  }
</script>

<!-- A region that scrolls must be reachable by keyboard. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="scroll" bind:this={list} bind:clientHeight={listHeight} onscroll={scrolled} role="log" aria-label="What was said" tabindex="0">
  <ol class="lines" bind:clientHeight={linesHeight}>{@render children()}</ol>
</div>

<style>
  .scroll {
    position: relative;
    grid-row: 2;
    overflow-y: auto;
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
    gap: var(--s4);
    max-width: 46rem;
    min-height: 100%;
    margin-inline: auto;
    align-content: end;
  }
  @media (height <= 30rem) {
    .scroll {
      padding-block: var(--s3);
    }
  }
</style>
