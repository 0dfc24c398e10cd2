<script lang="ts">
  import { clock } from '../../lib/clock.svelte';
  import { moment } from '../../lib/figures';
  import { fullTime, plural } from '../../lib/format';
  import { type Branch, hasTime } from '../../lib/knows/trees';
  import { to } from '../../lib/route';
  import Face from '../Face.svelte';
  import Emphasised from '../markdown/Emphasised.svelte';
  import Names from '../Names.svelte';
  import Step from './Step.svelte';

  let { branch, depth = 0 }: { branch: Branch; depth?: number } = $props();

  /** Deeper steps are not indented further, since a phone has no room. */
  const INDENT_DEPTH_MAX = 5;
  /** In a larger audience, the rest are shown as a count. */
  const NAMES_MAX = 8;

  const { line, newTo, branches } = $derived(branch);
  const isWitnessed = $derived(line.talk === 'fact' || line.talk === 'scene');
  const source = $derived(line.talk === 'fact' ? 'A fact' : line.talk === 'scene' ? `A scene at ${line.from}` : line.from);
  const hearers = $derived(line.audience.filter((name) => name !== line.from));
  const some = (names: readonly string[]): readonly string[] =>
    names.length <= NAMES_MAX ? names : [...names.slice(0, NAMES_MAX - 1), plural(names.length - NAMES_MAX + 1, 'other')];
</script>

<li class={['step', { first: depth === 0, below: depth > INDENT_DEPTH_MAX }]}>
  <Face name={isWitnessed ? '!' : line.from} plain={isWitnessed} size="2.25rem" />
  <div class="told">
    <p>
      <b class="from">{source}</b>
      {isWitnessed ? 'witnessed by' : depth === 0 ? 'said it to' : 'told'}
      <Names names={some(hearers)} />
      {#if hasTime(line)}<time class="soft small figure" datetime={line.at} title={fullTime(line.at)}>{moment(line.at, clock.now)}</time>{/if}
    </p>
    {#if line.talk === 'world'}
      <a class="speech words" dir="auto" href={to.message(line.conversationId, line.id)} title="Open the line in its conversation"><Emphasised text={line.text} /></a>
    {:else if isWitnessed}
      <p class="speech words" dir="auto"><Emphasised text={line.text} /></p>
    {:else}
      <details>
        <summary class="soft">Open the line, from a private {line.talk === 'room' ? 'room' : 'talk'}</summary>
        <p class="speech words" dir="auto"><Emphasised text={line.text} /></p>
      </details>
    {/if}
    {#if newTo.length > 0 && !isWitnessed}<p class="small news">News to <Names names={some(newTo)} /></p>{/if}
  </div>
  {#if branches.length > 0}
    <ol class={['branches', { flat: depth >= INDENT_DEPTH_MAX }]} aria-label={isWitnessed ? 'Passed on by its witnesses' : `Passed on from what ${line.from} said`}>
      {#each branches as next (next.line.id)}<Step branch={next} depth={depth + 1} />{/each}
    </ol>
  {/if}
</li>

<style>
  .step {
    --twig: clamp(0.5rem, 2vw, 1.5rem);
    position: relative;
    display: grid;
    grid-template-columns: 2.25rem minmax(0, 1fr);
    column-gap: var(--s2);
  }
  .step:not(.first) {
    padding: var(--s3) 0 0 var(--twig);
  }
  .told {
    position: relative;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 2px;
  }
  .branches {
    grid-column: 1 / -1;
    margin-left: calc(1.125rem - 1px);
  }
  .flat {
    margin-left: 0;
  }
  /*
   * The tree's connecting lines: down from a face, along its branches, and across to each branch.
   */
  .step:not(.first)::before,
  .step:not(.first, :last-child)::after,
  .told:has(+ .branches)::before {
    content: '';
    position: absolute;
    inset: 0 auto 0 0;
    border-left: 2px solid var(--brass-bright);
  }
  .step:not(.first)::before {
    width: var(--twig);
    height: calc(var(--s3) + 1.125rem);
    border-bottom: 2px solid var(--brass-bright);
    border-bottom-left-radius: var(--round-m);
  }
  .told:has(+ .branches)::before {
    top: 2.25rem;
    left: calc(-1.125rem - var(--s2) - 1px);
  }
  .step.below {
    padding-left: 0;
  }
  .step.below::before {
    left: calc(1.125rem - 1px);
    height: var(--s3);
    border-bottom: 0;
    border-radius: 0;
  }
  b {
    font-weight: 600;
  }
  .small {
    font-size: var(--text-xs);
  }
  time {
    white-space: nowrap;
  }
  .words {
    font-size: var(--text-m);
    line-height: 1.38;
    white-space: pre-wrap;
    text-decoration-color: var(--line);
  }
  a.words:hover {
    text-decoration-color: currentColor;
  }
  summary {
    min-height: 1.5rem;
    font-size: var(--text-s);
    cursor: pointer;
  }
  .news {
    color: var(--brass);
  }
</style>
