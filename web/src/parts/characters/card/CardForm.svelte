<script lang="ts">
  import type { Snippet } from 'svelte';

  // The form around a card's fields. Its button stays in view, because a card may be very long.
  interface Props {
    verb: string;
    isHeld: boolean;
    failure: string | null;
    onsave: () => void;
    children: Snippet;
  }
  let { verb, isHeld, failure, onsave, children }: Props = $props();

  function onsubmit(event: SubmitEvent): void {
    event.preventDefault();
    if (!isHeld) onsave();
  }
</script>

<form {onsubmit}>
  {@render children()}
  <div class="end">
    {#if failure}<p role="alert">{failure}</p>{/if}
    <button type="submit" class="button primary" aria-disabled={isHeld}>{verb}</button>
  </div>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s4);
  }
  form :global(*) {
    scroll-margin-bottom: 5rem;
  }
  .end {
    --edge: var(--s5);
    bottom: calc(-1 * var(--edge));
    margin: 0 calc(-1 * var(--edge)) calc(-1 * var(--edge));
    padding: var(--s3) var(--edge);
    background: var(--panel);
    border-top: 1px solid var(--line);
  }
  p {
    padding-bottom: var(--s2);
    color: var(--velvet);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  @media (width <= 46rem) {
    .end {
      --edge: var(--s4);
    }
  }
  @media (height > 30rem) {
    .end {
      position: sticky;
    }
  }
</style>
