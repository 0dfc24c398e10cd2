<script lang="ts">
  import { untrack } from 'svelte';
  import { describe, type World } from '../../lib/api/client';
  import { questions, type DeadLetter } from '../../lib/api/questions';
  import { clock } from '../../lib/clock.svelte';
  import { ago, fullTime, plural } from '../../lib/format';
  import ConfirmButton from '../ConfirmButton.svelte';

  let { worlds }: { worlds: readonly World[] } = $props();

  const SHOWN_MAX = 50;
  /** How many characters of a dead letter are shown. */
  const BODY_MAX = 4_000;
  let letters = $state.raw<readonly DeadLetter[] | null>(null);
  let failure = $state<string | null>(null);
  let busy = $state(false);

  /** How often to poll for new dead letters. */
  const EVERY_MS = 4_000;
  let more = $state(false);
  const asked = $derived(worlds.map(({ name }) => name).join('\n'));
  const mine = $derived(new Set(worlds.filter(({ mayOperate }) => mayOperate).map(({ name }) => name)));

  $effect(() => {
    if (asked === '') return;
    untrack(() => void load());
    const timer = setInterval(() => !document.hidden && !busy && void load(), EVERY_MS);
    return () => clearInterval(timer);
  });

  async function load(): Promise<void> {
    try {
      const lists = await Promise.all(worlds.map(({ name }) => questions.deadLetters(name)));
      letters = lists.flatMap((list) => list.items);
      more = lists.some((list) => list.nextCursor !== null);
      failure = null;
    } catch (error) {
      failure = describe(error);
    }
  }

  async function settle(action: 'replay' | 'drop', world: string, ids: string[] | 'all'): Promise<void> {
    await questions.settleDeadLetters(action, world, ids);
    await load();
  }

  async function replay(world: string, ids: string[] | 'all'): Promise<void> {
    busy = true;
    await settle('replay', world, ids).catch((error: unknown) => (failure = describe(error)));
    busy = false;
  }

  const question = (title: string, text: string) => ({ title, text, verb: 'Drop', describeFailure: describe });
</script>

<section aria-labelledby="dead">
  <h2 id="dead">Dead letters {#if letters}<span class="soft figure">{letters.length}{more ? ' and more' : ''}</span>{/if}</h2>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  {#if letters === null}
    <p class="soft">{failure ? 'The list can’t be loaded.' : 'Asking …'}</p>
  {:else if letters.length === 0}
    <p class="soft">None. Every event was processed.</p>
  {:else}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="wide" tabindex="0" role="group" aria-label="Table of dead letters">
      <table>
        <thead>
          <tr><th scope="col">World</th><th scope="col">Inbox</th><th scope="col">Why</th><th scope="col"><span class="hidden-text">Actions</span></th></tr>
        </thead>
        <tbody>
          {#each letters.slice(0, SHOWN_MAX) as letter (letter.id)}
            <tr>
              <td>{letter.world}</td>
              <td>{letter.inbox}</td>
              <td class="why">
                {letter.reason}
                <span class="soft at"><time datetime={letter.at} title={fullTime(letter.at)}>{ago(letter.at, clock.now)}</time></span>
                {#if letter.body}
                  <details>
                    <summary>What it says</summary>
                    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
                    <pre tabindex="0">{letter.body.slice(0, BODY_MAX)}{letter.body.length > BODY_MAX ? ' …' : ''}</pre>
                  </details>
                {/if}
              </td>
              <td class="num">
                {#if mine.has(letter.world)}
                  <button type="button" class="button small" disabled={busy} aria-label="Replay the letter to {letter.inbox}" onclick={() => replay(letter.world, [letter.id])}>Replay</button>
                  <ConfirmButton
                    disabled={busy}
                    aria-label="Drop the letter to {letter.inbox}"
                    question={question(`Drop the letter to ${letter.inbox}?`, 'It is deleted, and its event is never processed.')}
                    drop={() => settle('drop', letter.world, [letter.id])}>Drop</ConfirmButton>
                {/if}
              </td>
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
    {#if letters.length > SHOWN_MAX}<p class="soft">and {plural(letters.length - SHOWN_MAX, 'other')}</p>{/if}
    <p class="all">
      {#each [...new Set(letters.map((letter) => letter.world))].filter((world) => mine.has(world)) as world (world)}
        <button type="button" class="button small" disabled={busy} onclick={() => replay(world, 'all')}>Replay all of {world}</button>
        <ConfirmButton
          disabled={busy}
          question={question(`Drop all dead letters of ${world}?`, 'They are deleted, including any that are not listed here, and their events are never processed.')}
          drop={() => settle('drop', world, 'all')}>Drop all of {world}</ConfirmButton>
      {/each}
    </p>
  {/if}
</section>

<style>
  .why {
    overflow-wrap: anywhere;
  }
  .at {
    margin-left: var(--s2);
    white-space: nowrap;
  }
  summary {
    width: max-content;
    cursor: pointer;
    color: var(--ink-soft);
  }
  pre {
    margin: var(--s2) 0 0;
    padding: var(--s2) var(--s3);
    max-height: 14rem;
    overflow: auto;
    font-family: var(--mono);
    font-size: 0.8125rem;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
    background: var(--panel-deep);
    border: 1px solid var(--line);
  }
  .all {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
    margin-top: var(--s3);
  }
</style>
