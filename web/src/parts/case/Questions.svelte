<script lang="ts">
  let { questions, isHeld, onask }: { questions: readonly string[]; isHeld: boolean; onask: (question: string) => void } = $props();
</script>

{#if !isHeld}
  <div class="questions" role="group" aria-label="Questions to ask">
    {#each questions as question, place (place)}
      <button type="button" class="button small" onclick={() => onask(question)}>{question}</button>
    {/each}
  </div>
{/if}

<style>
  .questions {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s1);
    max-height: 5.7rem;
    overflow-y: auto;
    padding-block: 2px;
  }
  .button {
    border-radius: var(--round-full);
    background: var(--panel);
    font-size: var(--text-xs);
    white-space: normal;
  }
</style>
