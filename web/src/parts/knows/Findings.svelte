<script lang="ts">
  import { treesOf, wayTo, type Knowledge, type Witness } from '../../lib/knows/trees';
  import Step from './Step.svelte';
  import Witnesses from './Witnesses.svelte';

  let { knowledge }: { knowledge: Knowledge } = $props();

  const PAGE = 20;
  let shown = $state(PAGE);
  let onlyGossip = $state(false);
  let followed = $state.raw<Witness | null>(null);
  let title: HTMLElement | undefined = $state();

  const all = $derived(treesOf(knowledge.lines, knowledge.witnesses));
  const passedOn = $derived(all.filter(({ branches }) => branches.length > 0));
  const trees = $derived.by(() => {
    if (followed) return treesOf(wayTo(followed.messageId, knowledge.lines), knowledge.witnesses);
    return onlyGossip ? passedOn : all;
  });

  function follow(witness: Witness | null): void {
    followed = witness;
    title?.focus();
  }
</script>

<div class="findings">
  <Witnesses witnesses={knowledge.witnesses} {followed} onfollow={follow} />
  <section aria-labelledby="ways">
    <div class="head">
      <h2 id="ways" tabindex="-1" bind:this={title}>{#if followed}How it reached <bdi>{followed.name}</bdi>{:else}How it got around{/if}</h2>
      {#if followed}
        <button type="button" class="button small" onclick={() => follow(null)}>Show all paths</button>
      {:else if passedOn.length > 0 && passedOn.length < all.length}
        <label><input type="checkbox" bind:checked={onlyGossip} /> Only what was passed on ({passedOn.length} of {all.length})</label>
      {/if}
    </div>
    <ol class="trees">
      {#each trees.slice(0, shown) as branch (branch.line.id)}<Step {branch} />{/each}
    </ol>
    {#if trees.length > shown}
      <button type="button" class="button" onclick={() => (shown += PAGE)}>Show more ({trees.length - shown} left)</button>
    {/if}
  </section>
</div>

<style>
  .findings {
    display: grid;
    grid-template-columns: minmax(0, 19rem) minmax(0, 1fr);
    align-items: start;
    gap: var(--s5) var(--s6);
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s2) var(--s4);
  }
  h2 {
    font-size: var(--text-l);
    scroll-margin-top: 5rem;
  }
  label {
    display: flex;
    align-items: center;
    gap: var(--s1);
    font-size: var(--text-s);
    accent-color: var(--action);
  }
  .trees {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
    margin-block: var(--s3);
  }
  .trees > :global(li) {
    padding: var(--s3);
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  @media (max-width: 52rem) {
    .findings {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
