<script lang="ts">
  import Sheet from '../Sheet.svelte';

  /** A move's first line is what the player does, and its other lines are the notes that they get. */
  let { moves, onclose }: { moves: readonly string[]; onclose: () => void } = $props();
</script>

<Sheet title="The shortest solution" about="A simulated player has made these moves, by the rules of a real talk." {onclose}>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <ol tabindex="0" aria-label="Moves">
    {#each moves as move}
      {const [made, ...notes] = $derived(move.split('\n'))}
      <li>{made}{#each notes as note}<p class="soft" dir="auto">{note}</p>{/each}</li>
    {/each}
  </ol>
</Sheet>

<style>
  ol {
    padding-left: var(--s6);
    list-style: decimal;
    overflow-wrap: anywhere;
  }
  li {
    padding-block: var(--s1);
  }
  p {
    font-size: var(--text-s);
  }
</style>
