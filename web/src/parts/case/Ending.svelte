<script lang="ts">
  import type { Verdict } from '../../lib/case/case';
  import { names } from '../../lib/format';
  import Face from '../Face.svelte';

  let { verdict }: { verdict: Verdict } = $props();

  const outcome = $derived.by(() => {
    const { solved, accused, culprit } = verdict;
    if (solved) return `You were right: it was ${culprit}`;
    return accused === culprit ? `It was ${culprit}, but you could not prove it` : `It was not ${accused}. It was ${culprit}`;
  });
</script>

<h2>{outcome}</h2>
{#if verdict.last_words}
  <figure class="last-words">
    <Face name={verdict.culprit} size="2.75rem" />
    <blockquote class="speech" dir="auto">{verdict.last_words}</blockquote>
    <figcaption class="hidden-text">{verdict.culprit}</figcaption>
  </figure>
{/if}
<p class="speech truth" dir="auto">{verdict.truth}</p>
{#if verdict.evidence.length > 0}
  <h3>The evidence</h3>
  <ul class="evidence">
    {#each verdict.evidence as { question, named, holds, answers }, place (place)}
      <li>
        <p class="soft" dir="auto">{question}</p>
        <p dir="auto"><b>{holds ? 'Your note holds:' : 'Your note doesn’t show that:'}</b> {named}</p>
        {#if !holds}<p dir="auto"><b>This one does:</b> {answers[0]}</p>{/if}
      </li>
    {/each}
  </ul>
{/if}
<h3>How each secret travelled</h3>
<ul class="secrets">
  {#each verdict.secrets as { text, known_by, told }, place (place)}
    <li>
      <Face name={known_by[0] ?? ''} size="2.25rem" />
      <div>
        <p class="speech" dir="auto">{text}</p>
        <ol class="trail soft">
          <li>{names(known_by)} knew it{told.length === 0 ? ', and never told you' : ''}</li>
          {#each told as { by, before }, step (step)}
            <li>{by === null ? `You told ${names(before)}` : `${by} told ${names(['you', ...before])}`}</li>
          {/each}
        </ol>
      </div>
    </li>
  {/each}
</ul>

<style>
  h2 {
    font-size: var(--text-l);
  }
  h3 {
    font-size: var(--text-m);
    font-weight: 600;
  }
  .speech {
    font-size: var(--text-m);
    line-height: 1.35;
  }
  .last-words {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    gap: var(--s3);
    margin: var(--s3) 0 0;
  }
  blockquote {
    margin: 0;
    font-style: italic;
  }
  .truth {
    margin-block: var(--s3) var(--s4);
    padding: var(--s3) var(--s4);
    border-left: 4px solid var(--brass-bright);
    background: var(--paper);
    color: var(--paper-ink);
    white-space: pre-line;
  }
  .secrets > li {
    display: flex;
    gap: var(--s3);
    padding-block: var(--s3);
    border-bottom: 1px solid var(--line);
  }
  .trail {
    margin-top: var(--s1);
    padding-left: var(--s2);
    border-left: 2px solid var(--velvet);
    font-size: var(--text-s);
  }
  .evidence {
    display: grid;
    gap: var(--s3);
    margin-block: var(--s2) var(--s4);
    font-size: var(--text-s);
  }
</style>
