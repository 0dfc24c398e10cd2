<script lang="ts">
  import type { Character, World } from '../../lib/api/client';
  import type { Case } from '../../lib/case/case';
  import OfferedLines from '../talks/OfferedLines.svelte';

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

  const topicsOf = ({ slug }: Character) => found?.topics.find(({ character }) => character === slug)?.lines ?? [];
  const asked = $derived(suspects.filter(({ slug }) => addressee === '' || slug === addressee));
  const openWith = (question: string) => asked.filter((suspect) => topicsOf(suspect).includes(question));
  /** Only the mystery's general questions are put to several suspects at once. */
  const questions = $derived(asked.length === 1 ? asked.flatMap(topicsOf) : (world.mystery?.questions ?? []).filter((question) => openWith(question).length > 0));
</script>

<OfferedLines lines={questions} onask={(question) => onask(question, openWith(question))}>
  {#snippet before()}
    {#if suspects.length > 1}
      <select class="field" aria-label="Whom you ask" bind:value={addressee}>
        <option value="">Ask everybody</option>
        {#each suspects as { slug, name } (slug)}<option value={slug}>Ask {name}</option>{/each}
      </select>
    {/if}
  {/snippet}
  {#snippet none()}
    <!-- During a stretch of care, the server lists no suspects. -->
    {#if found?.topics.length}<p class="soft">{asked.length > 1 ? 'Ask one of them, or confront them with a note.' : 'No questions are left. Confront them with a note, or ask somebody else.'}</p>{/if}
  {/snippet}
</OfferedLines>

<style>
  select {
    width: auto;
    max-width: 100%;
    min-height: 0;
    padding: var(--s1) var(--s2);
    font-size: inherit;
  }
</style>
