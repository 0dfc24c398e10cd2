<script lang="ts">
  import type { World } from '../../lib/api/client';
  import type { Note } from '../../lib/case/case';
  import { plural } from '../../lib/format';
  import { holds } from '../../lib/holds';

  interface Props {
    world: World;
    notes: readonly Note[];
    /** Passed only while somebody is being questioned. */
    onconfront?: ((note: string) => void) | undefined;
  }
  let { world, notes, onconfront }: Props = $props();

  /** From this many notes on, the notebook can be searched. */
  const SEARCHED_MIN = 10;

  let typed = $state('');
  const isSearched = $derived(notes.length >= SEARCHED_MIN);
  const shown = $derived(notes.filter(({ text, from }) => !isSearched || holds(`${text} ${from ?? ''}`, typed)).reverse());
  const secrets = $derived(notes.filter(({ secret }) => secret).length);
  let pairedId = $state<string | null>(null);
  /** The first of two notes that are to be put to the suspect together. */
  const paired = $derived(onconfront && notes.find(({ id }) => id === pairedId));

  function confront(text: string): void {
    const line = paired ? `${paired.text}\n${text}` : text;
    pairedId = null;
    typed = '';
    onconfront?.(line);
  }
</script>

<h2>Your notebook</h2>
<p class="soft count" role="status">{plural(notes.length, 'note')}{world.mystery ? `, ${secrets} of ${plural(world.mystery.secrets, 'secret')}` : ''}</p>
{#if isSearched}<input class="field" type="search" aria-label="Find notes by a name or word" placeholder="Find notes by a name or word" bind:value={typed} />{/if}
<div class="pairing" role="status">
  {#if paired}
    <p dir="auto"><b>Which note contradicts this one?</b> {paired.text} <button type="button" onclick={() => (pairedId = null)}>Cancel</button></p>
  {/if}
</div>
<ol class="notes">
  {#each shown as { id, text, from, talk, secret, exposed } (id)}
    <li class={{ secret }}>
      <p class="speech" dir="auto">{#if exposed}<s>{text}</s>{:else}{text}{/if}</p>
      <p class="source">
        <span>{#if secret}<b>A secret</b> from{:else if exposed}<b>A lie</b> from{:else}From{/if} {from ?? (talk === null ? 'your own search' : 'another player')}</span>
        {#if onconfront && paired?.id !== id}
          {const verb = $derived(paired ? 'Confront with both' : 'Confront')}
          <button type="button" aria-label="{paired ? verb : 'Confront with'}: {text}" onclick={() => confront(text)}>{verb}</button>
        {/if}
        {#if onconfront && world.mystery?.has_contradictions && (!paired || paired.id === id)}
          <button type="button" aria-label="Pair with another note: {text}" aria-pressed={paired?.id === id} onclick={() => (pairedId = paired ? null : id)}>Pair</button>
        {/if}
      </p>
    </li>
  {:else}
    {#if isSearched}
      <li><p class="speech">No note has that.</p></li>
    {:else}
      <li><p class="speech">What you are told is written down here. When a note doesn’t fit somebody’s story, confront them with it.{world.mystery?.has_contradictions ? ' When two notes contradict each other, pair them.' : ''}</p></li>
    {/if}
  {/each}
</ol>

<style>
  h2 {
    font-size: var(--text-l);
  }
  .count {
    padding-bottom: var(--s2);
    font-size: var(--text-s);
  }
  .notes {
    border-left: 4px double #b9545c;
    border-radius: var(--round-s);
    background: var(--paper);
    color: var(--paper-ink);
    box-shadow: 0 1px 2px var(--shade);
  }
  li {
    padding: var(--s2) var(--s3);
    border-bottom: 1px solid #b2cce0;
    overflow-wrap: anywhere;
  }
  .secret {
    background: #f6e2b0;
  }
  .speech {
    font-size: var(--text-m);
    line-height: 1.3;
  }
  .source {
    display: flex;
    align-items: center;
    gap: var(--s3);
    font-size: var(--text-xs);
  }
  b,
  button {
    color: #8a1a28;
    font-weight: 600;
  }
  button {
    flex: none;
    min-height: 1.75rem;
    text-decoration: underline;
  }
  input {
    margin-bottom: var(--s2);
  }
  .source span {
    flex: 1;
  }
  .pairing {
    position: sticky;
    top: 0;
  }
  .pairing p {
    padding: var(--s2) var(--s3);
    border: 2px solid #8a1a28;
    border-radius: var(--round-s);
    background: var(--paper);
    color: var(--paper-ink);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .pairing b {
    display: block;
  }
</style>
