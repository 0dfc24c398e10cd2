<script lang="ts">
  import type { Draft } from '../../lib/editor/draft.svelte';
  import { getForms } from '../../lib/editor/forms.svelte';
  import { type Problem, sentence } from '../../lib/editor/requests';
  import { plural } from '../../lib/format';
  import SolutionSheet from './SolutionSheet.svelte';

  // Everything that the check has found. Each problem leads to its field and to its line.

  interface Props {
    draft: Draft;
    onfield: (problem: Problem) => void;
    online: (problem: Problem) => void;
  }
  let { draft, onfield, online }: Props = $props();

  const forms = getForms();
  let showsSolution = $state(false);

  const summary = $derived.by(() => {
    if (draft.checkFailure) return `It can’t be checked. ${draft.checkFailure} Your changes are kept in this tab.`;
    if (!draft.isReady) return 'Checking …';
    const warnings = draft.warnings.length > 0 ? `, ${plural(draft.warnings.length, 'warning')}` : '';
    return (draft.problems.length > 0 ? plural(draft.problems.length, 'problem') : 'No problems') + warnings;
  });
</script>

<section aria-label="Findings" aria-busy={draft.isPending && !draft.checkFailure} class={{ bad: draft.problems.length > 0 || draft.checkFailure !== null }}>
  <div class="head">
    <p class="summary" role="status">{summary}</p>
    {#if draft.solution.length > 0}<button type="button" class="solved" onclick={() => (showsSolution = true)}>The mystery can be solved: see how</button>{/if}
  </div>
  {#if draft.problems.length + draft.warnings.length > 0}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <ul class="list" tabindex="0" aria-label="Problems and warnings">
      {#each draft.problems as problem}
        {const [message, help] = $derived(forms.describe(problem))}
        <li>
          <button type="button" class="where figure" onclick={() => online(problem)}>Line {problem.line}</button>
          <button type="button" onclick={() => onfield(problem)}>{message} <span class="soft">{help}</span></button>
        </li>
      {/each}
      {#each draft.warnings as warning}<li><span class="where warning">Warning</span><span>{sentence(warning)}</span></li>{/each}
    </ul>
  {/if}
</section>

{#if showsSolution}<SolutionSheet moves={draft.solution} onclose={() => (showsSolution = false)} />{/if}

<style>
  section {
    padding: var(--s2) var(--gutter);
    background: var(--panel);
    border-top: 1px solid var(--line);
    font-size: var(--text-s);
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    column-gap: var(--s4);
  }
  .summary {
    color: var(--good);
    font-weight: 500;
  }
  .bad .summary,
  .where {
    color: var(--velvet);
  }
  .list {
    max-height: min(8rem, 14dvh);
    overflow-y: auto;
  }
  li {
    display: grid;
    grid-template-columns: 4.5rem minmax(0, 1fr);
    align-items: start;
    overflow-wrap: anywhere;
  }
  li > * {
    min-height: 1.625rem;
    outline-offset: -2px;
    text-align: start;
  }
  .solved,
  button.where,
  button:hover {
    text-decoration: underline;
    text-underline-offset: 0.2em;
  }
  .warning {
    color: var(--brass);
  }
</style>
