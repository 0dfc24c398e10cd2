<script lang="ts">
  import type { Character, World } from '../../lib/api/client';
  import type { Case } from '../../lib/case/case';

  interface Props {
    world: World;
    found: Case | null;
    /** The suspects in this talk. */
    suspects: readonly Character[];
    /** The slug of the suspect whom questions and notes are put to; empty for everybody. */
    addressee: string;
    onask: (question: string, to: readonly Character[]) => void;
  }
  let { world, found, suspects, addressee = $bindable(), onask }: Props = $props();

  let group: HTMLElement;

  const topicsOf = ({ slug }: Character) => found?.topics.find(({ character }) => character === slug)?.lines ?? [];
  const asked = $derived(suspects.filter(({ slug }) => addressee === '' || slug === addressee));
  const openWith = (question: string) => asked.filter((suspect) => topicsOf(suspect).includes(question));
  /** Only the mystery's general questions are put to several suspects at once. */
  const questions = $derived(asked.length === 1 ? asked.flatMap(topicsOf) : (world.mystery?.questions ?? []).filter((question) => openWith(question).length > 0));

  function ask(question: string): void {
    // The button may be gone after the answer, and the keyboard should go on from here.
    group.focus({ preventScroll: true });
    onask(question, openWith(question));
  }
</script>

<div class="questions" role="group" aria-label="Questions to ask" tabindex="-1" bind:this={group}>
  {#if suspects.length > 1}
    <select class="field" aria-label="Whom you ask" bind:value={addressee}>
      <option value="">Ask everybody</option>
      {#each suspects as { slug, name } (slug)}<option value={slug}>Ask {name}</option>{/each}
    </select>
  {/if}
  {#each new Set(questions) as question (question)}
    <button type="button" class="button small" onclick={() => ask(question)}>{question}</button>
  {:else}
    {#if found}<p class="soft">{asked.length > 1 ? 'Ask one of them, or confront them with a note.' : 'No questions are left. Confront them with a note, or ask somebody else.'}</p>{/if}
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
    outline: none;
  }
  select {
    width: auto;
    max-width: 100%;
    min-height: 0;
    padding: var(--s1) var(--s2);
  }
  select,
  p {
    font-size: var(--text-xs);
  }
  .button {
    border-radius: var(--round-full);
    background: var(--panel);
    font-size: var(--text-xs);
    white-space: normal;
  }
</style>
