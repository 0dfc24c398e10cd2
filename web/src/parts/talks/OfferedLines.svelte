<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    lines: readonly string[];
    /** The buttons stay in place, but do nothing. */
    isWaiting?: boolean;
    /** They are left out of a very low window. */
    isOptional?: boolean;
    onask: (line: string) => void;
    /** Content before the buttons, and in their place if there are none. */
    before?: Snippet;
    none?: Snippet;
  }
  let { lines, isWaiting = false, isOptional = false, onask, before, none }: Props = $props();

  let group: HTMLElement;

  function ask(line: string): void {
    if (isWaiting) return;
    // The button may be gone after the answer, and the keyboard should go on from here.
    group.focus({ preventScroll: true });
    onask(line);
  }
</script>

<div class="questions" class:optional={isOptional} role="group" aria-label="Questions to ask" tabindex="-1" bind:this={group}>
  {@render before?.()}
  {#each new Set(lines) as line (line)}
    <button type="button" class="button small" aria-disabled={isWaiting} onclick={() => ask(line)}>{line}</button>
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
    max-height: 5.7rem;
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
</style>
