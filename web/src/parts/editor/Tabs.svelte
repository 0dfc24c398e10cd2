<script lang="ts">
  import { getForms } from '../../lib/editor/forms.svelte';
  import { SECTIONS, sectionOf } from '../../lib/editor/sections';
  import Count from './Count.svelte';

  /** With `hasText`, the file's text is a tab too. `panel` is the id of the element that shows the chosen tab. */
  let { hasText, panel }: { hasText: boolean; panel: string } = $props();

  const forms = getForms();
  const tabs = $derived(hasText ? ([...SECTIONS, 'Text'] as const) : SECTIONS);
  const buttons: HTMLElement[] = $state([]);

  function move(event: KeyboardEvent, from: number): void {
    const to = { ArrowLeft: from + tabs.length - 1, ArrowRight: from + 1, Home: 0, End: tabs.length - 1 }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    buttons[to % tabs.length]?.focus();
    buttons[to % tabs.length]?.click();
  }
</script>

<div role="tablist" aria-label="Parts of the world">
  {#each tabs as tab, index (tab)}
    {const isChosen = $derived(tab === forms.tab)}
    <button type="button" role="tab" bind:this={buttons[index]} aria-selected={isChosen} aria-controls={panel} tabindex={isChosen ? 0 : -1} onclick={() => (forms.tab = tab)} onkeydown={(event) => move(event, index)}>
      {tab}<Count count={forms.draft.problems.filter(({ pointer }) => (sectionOf(pointer) ?? 'Text') === tab).length} />
    </button>
  {/each}
</div>

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    margin-bottom: -1px;
  }
  button {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: var(--s1);
    padding: var(--s2) var(--s4);
    border: 1px solid transparent;
    border-bottom: 0;
    border-radius: var(--round-m) var(--round-m) 0 0;
    font-weight: 500;
  }
  button:hover {
    text-decoration: underline;
  }
  [aria-selected='true'] {
    background: var(--wall);
    border-color: var(--line);
    box-shadow: inset 0 2px var(--brass);
  }
  @media (width <= 46rem) {
    button {
      flex: 1 1 auto;
      gap: 0.125rem;
      padding-inline: 0.125rem;
      font-size: 0.875rem;
    }
  }
</style>
