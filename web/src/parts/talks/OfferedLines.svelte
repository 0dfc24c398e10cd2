<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    lines: readonly string[];
    /** For each line, whom it is put to. Without them, all are for the same character. */
    names?: readonly string[];
    /** The buttons stay in place, but do nothing. */
    isWaiting?: boolean;
    /** They are left out of a very low window. */
    isOptional?: boolean;
    onask: (line: string, index: number) => void;
    /** Content before the buttons, and in their place if there are none. */
    before?: Snippet;
    none?: Snippet;
  }
  let { lines, names = [], isWaiting = false, isOptional = false, onask, before, none }: Props = $props();

  let group: HTMLElement;

  function ask(line: string, index: number): void {
    if (isWaiting) return;
    // The button may be gone after the answer, and the keyboard should go on from here.
    group.focus({ preventScroll: true });
    onask(line, index);
  }
</script>

<div class={['questions', { optional: isOptional }]} role="group" aria-label="Questions to ask" tabindex="-1" bind:this={group}>
  {@render before?.()}
  {#each new Set(lines) as line, index (line)}
    <button type="button" class="button small" aria-disabled={isWaiting} onclick={() => ask(line, index)}>{#if names[index]}<b>{names[index]}:</b>{' '}{/if}{line}</button>
  {:else}
    {@render none?.()}
  {/each}
</div>

<style>
  .questions {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s1);
    /* They scroll only where they would leave no room for the talk. */
    max-height: 40dvh;
    overflow-y: auto;
    padding-block: 2px;
    font-size: var(--text-xs);
    outline: none;
  }
  /* In a very low window, the text box needs the room. */
  @media (max-height: 16em) {
    .optional {
      display: none;
    }
  }
  .button {
    border-radius: var(--round-full);
    background: var(--panel);
    font-size: inherit;
    white-space: normal;
  }
  b {
    font-weight: 600;
  }
</style>
