<script lang="ts">
  import CloudLightning from '@lucide/svelte/icons/cloud-lightning';
  import HeartHandshake from '@lucide/svelte/icons/heart-handshake';
  import { untrack } from 'svelte';
  import type { Quarrel } from '../../lib/api/questions';
  import { clock } from '../../lib/clock.svelte';
  import { plural } from '../../lib/format';
  import { asRead, current, fetchQuarrels, headline, partiesOf } from '../../lib/world/quarrels';
  import type { LiveWorld } from '../../lib/world/world.svelte';
  import Later from '../Later.svelte';

  /** Notes above the stage that say who is cross with whom. Each opens the whole list. */
  let { live }: { live: LiveWorld } = $props();

  const NOTES_MAX = 3;
  /** How long after a line the quarrels are fetched. */
  const FETCH_AFTER_MS = 2_000;
  const quarrelSheet = () => import('./QuarrelSheet.svelte');

  let quarrels = $state.raw<readonly Quarrel[]>([]);
  let isOpen = $state(false);
  const read = $derived(asRead(quarrels, (id) => live.reader.isWaiting(id)));
  const shown = $derived(current(read, clock.now));
  const lasting = $derived(shown.filter(({ apology }) => apology === null).length);

  async function refresh(): Promise<void> {
    quarrels = await fetchQuarrels(live.name).catch(() => quarrels);
  }

  $effect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    untrack(() => void refresh());
    const stop = live.onMessages(() => {
      timer ??= setTimeout(() => {
        timer = undefined;
        void refresh();
      }, FETCH_AFTER_MS);
    });
    return () => {
      stop();
      clearTimeout(timer);
    };
  });
</script>

{#if shown.length > 0}
  <ul class="quarrels" aria-label="Quarrels">
    {#each shown.slice(0, NOTES_MAX) as quarrel, at (partiesOf(quarrel).join('\n'))}
      {const Sign = $derived(quarrel.apology ? HeartHandshake : CloudLightning)}
      {const cause = $derived(quarrel.apology ?? quarrel.insults[0])}
      <li>
        <button type="button" class={{ over: quarrel.apology !== null }} onclick={() => (isOpen = true)}>
          <span class="sign"><Sign size={16} aria-hidden="true" /></span>
          <span class="headline">{headline(quarrel)}</span>
          {#if at === 0}<span class="count">{lasting > 0 ? plural(lasting, 'quarrel') : 'Made up'}</span>{/if}
          {#if at === NOTES_MAX - 1 && shown.length > NOTES_MAX}<span class="soft">+{shown.length - NOTES_MAX}</span>{/if}
          <span class="speech why">{cause?.from}: “{cause?.text}”</span>
        </button>
      </li>
    {/each}
  </ul>
{/if}
{#if isOpen}<Later as="sheet" load={quarrelSheet} props={{ quarrels: read, onclose: () => (isOpen = false) }} />{/if}

<style>
  .quarrels {
    container-type: size;
    position: absolute;
    inset: var(--s2) var(--s3);
    display: flex;
    align-items: start;
    gap: var(--s2);
    margin: 0;
    padding: 0;
    list-style: none;
    pointer-events: none;
  }
  li {
    flex: 0 1 19rem;
    min-width: 0;
  }
  button {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr) auto;
    align-items: center;
    gap: 0 var(--s2);
    width: 100%;
    min-height: 1.75rem;
    padding: var(--s1) var(--s3);
    font: inherit;
    font-size: var(--text-xs);
    color: var(--ink);
    text-align: start;
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: 0.625rem;
    cursor: pointer;
    pointer-events: auto;
  }
  button:hover {
    border-color: var(--line-strong);
  }
  .sign {
    display: grid;
    color: var(--velvet);
  }
  .over .sign {
    color: var(--brass);
  }
  .headline {
    overflow: hidden;
    font-weight: 500;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .why {
    grid-column: 1 / -1;
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
    font-size: 0.875rem;
    line-height: 1.25;
    color: var(--ink-soft);
  }
  .count {
    display: none;
  }
  @container (height < 27rem) {
    .why {
      display: none;
    }
  }
  /* On a small stage, one short note fits between the faces. */
  @container (width < 42rem) or (height < 20rem) {
    li {
      flex: none;
      margin-inline: auto;
    }
    li + li,
    .headline,
    .why {
      display: none;
    }
    .count {
      display: inline;
    }
  }
</style>
