<script lang="ts">
  import Search from '@lucide/svelte/icons/search';
  import { untrack } from 'svelte';
  import { describe, isPassing, type Conversation } from '../lib/api/client';
  import { questions, type Found } from '../lib/api/questions';
  import { clock } from '../lib/clock.svelte';
  import { ago, fullTime, names, plural } from '../lib/format';
  import { heading } from '../lib/heading';
  import { router } from '../lib/router.svelte';
  import { to } from '../lib/route';
  import { tree } from '../lib/conversations/tree';
  import { worlds } from '../lib/worlds.svelte';
  import ConversationRow from '../parts/conversations/ConversationRow.svelte';
  import Notice from '../parts/Notice.svelte';
  import Snippet from '../parts/conversations/Snippet.svelte';

  type Page = { what: 'list'; items: Conversation[] } | { what: 'found'; items: Found[] };

  const KINDS = ['duet', 'side', 'group', 'scene', 'feed', 'session'];
  const RETRY_MS = 3_000;
  const PAGE = 50;
  /** Items that one page holds at most: beyond it the reader narrows the search. */
  const ITEMS_MAX = 1_000;
  /** A pause in typing after which the search is made. */
  const TYPING_MS = 300;

  const filter = $derived({
    q: router.query.get('q') ?? '',
    world: router.query.get('world') ?? '',
    status: router.query.get('status') ?? '',
    kind: router.query.get('kind') ?? '',
    participant: router.query.get('participant') ?? '',
    sort: router.query.get('sort') ?? 'best',
  });
  let typed = $state(router.query.get('q') ?? '');
  let page = $state.raw<Page | null>(null);
  let next = $state<string | null>(null);
  let failure = $state<string | null>(null);
  /** Asks again by itself after a failure that may pass. */
  let retry: ReturnType<typeof setTimeout> | undefined;
  let busy = $state(false);
  let turn = 0;
  let typing: ReturnType<typeof setTimeout> | undefined;

  document.title = 'Conversations · Parlor';

  $effect(() => {
    if (untrack(() => worlds.all) === null) void worlds.load();
  });
  $effect(() => {
    void filter;
    untrack(() => void load(null));
    return () => clearTimeout(retry);
  });

  function change(name: keyof typeof filter, value: string): void {
    const wish = { ...filter, [name]: value };
    router.ask({ ...wish, sort: wish.q === '' || wish.sort === 'best' ? '' : wish.sort });
  }

  function type(): void {
    clearTimeout(typing);
    typing = setTimeout(() => change('q', typed.trim()), TYPING_MS);
  }

  function find(event: SubmitEvent): void {
    event.preventDefault();
    clearTimeout(typing);
    change('q', typed.trim());
  }

  /** Loads the first part of the list, or the part after `cursor`; a later wish wins. */
  async function load(cursor: string | null): Promise<void> {
    turn += 1;
    const mine = turn;
    clearTimeout(retry);
    busy = true;
    const { q, world, status, kind, participant, sort } = filter;
    const part = { limit: PAGE, ...(cursor === null ? {} : { cursor }) };
    try {
      if (q === '') {
        const list = await questions.conversations({ world, status, kind, participant, ...part });
        if (mine !== turn) return;
        const before = cursor !== null && page?.what === 'list' ? page.items : [];
        failure = null;
        page = { what: 'list', items: [...before, ...list.items] };
        next = list.nextCursor;
      } else {
        const list = await questions.search({ q, world, sort, ...part });
        if (mine !== turn) return;
        const before = cursor !== null && page?.what === 'found' ? page.items : [];
        failure = null;
        page = { what: 'found', items: [...before, ...list.items] };
        next = list.nextCursor;
      }
    } catch (error) {
      if (mine !== turn) return;
      failure = describe(error);
      if (isPassing(error)) retry = setTimeout(() => void load(cursor), RETRY_MS);
    } finally {
      if (mine === turn) busy = false;
    }
  }

  const narrowed = $derived(Object.entries(filter).some(([name, value]) => name !== 'sort' && value !== ''));
</script>

<div class="page">
  <div class="head">
    <h1 use:heading>Conversations</h1>
    <form role="search" onsubmit={find}>
      <label class="hidden-text" for="q">Search what was said</label>
      <Search size={20} aria-hidden="true" />
      <input id="q" type="search" class="field" maxlength="200" placeholder="Search what was said" autocomplete="off" bind:value={typed} oninput={type} />
    </form>
  </div>

  <div class="filters" role="group" aria-label="Filters">
    {#if worlds.all && worlds.all.length > 1}
      <label>
        <span class="soft">World</span>
        <select class="field" value={filter.world} onchange={(e) => change('world', e.currentTarget.value)}>
          <option value="">All</option>
          {#each worlds.all as world (world.name)}<option value={world.name}>{world.title}</option>{/each}
        </select>
      </label>
    {/if}
    {#if filter.q === ''}
      <label>
        <span class="soft">State</span>
        <select class="field" value={filter.status} onchange={(e) => change('status', e.currentTarget.value)}>
          <option value="">Any</option>
          <option value="ACTIVE">Going on</option>
          <option value="CLOSED">Closed</option>
        </select>
      </label>
      <label>
        <span class="soft">Kind</span>
        <select class="field" value={filter.kind} onchange={(e) => change('kind', e.currentTarget.value)}>
          <option value="">Any</option>
          {#each KINDS as kind (kind)}<option value={kind}>{kind === 'side' ? 'side thread' : kind}</option>{/each}
        </select>
      </label>
      <label>
        <span class="soft">With</span>
        <input class="field" maxlength="80" autocomplete="off" placeholder="Anybody" value={filter.participant} onchange={(e) => change('participant', e.currentTarget.value.trim())} />
      </label>
    {:else}
      <label>
        <span class="soft">Order</span>
        <select class="field" value={filter.sort} onchange={(e) => change('sort', e.currentTarget.value)}>
          <option value="best">Best first</option>
          <option value="newest">Newest first</option>
        </select>
      </label>
    {/if}
    <p class="count soft figure" role="status">
      {#if page && !failure}{plural(page.items.length, page.what === 'list' ? 'conversation' : 'line')}{next ? ', and more' : ''}{/if}
    </p>
  </div>

  {#if failure}
    <Notice urgent title="The list can’t be had" text={failure} action="Try again" onaction={() => load(null)} />
  {:else if !page}
    <p class="soft wait" role="status">Asking …</p>
  {:else if page.items.length === 0}
    {#if narrowed}
      <Notice title="Nothing fits" text="No conversation has what you asked for." action="Show all" onaction={() => { typed = ''; router.ask({}); }} />
    {:else}
      <Notice title="Nobody has talked yet" text="Start a conversation in the Coffee House; it is kept here." action="To the Coffee House" onaction={() => router.go(to.house(null))} />
    {/if}
  {:else}
    {#if page.what === 'list'}
      <ul class="list" aria-busy={busy}>
        {#each tree(page.items) as { conversation, depth } (conversation.id)}
          <ConversationRow {conversation} {depth} many={(worlds.all?.length ?? 0) > 1} />
        {/each}
      </ul>
    {:else}
      <ul class="list" aria-busy={busy}>
        {#each page.items as { message, conversation, snippet } (message.id)}
          <li class="found">
            <a href={to.message(conversation.id, message.id)}>
              <span class="speech words"><Snippet text={snippet.text} marks={snippet.marks} /></span>
              <span class="soft where">
                {message.from} to {names(message.to)}{conversation.topic ? `, about ${conversation.topic}` : ''}
                · <time datetime={message.createdAt} title={fullTime(message.createdAt)}>{ago(message.createdAt, clock.now)}</time>
              </span>
            </a>
          </li>
        {/each}
      </ul>
    {/if}
    {#if next && page.items.length < ITEMS_MAX}
      <button type="button" class="button more" disabled={busy} onclick={() => load(next)}>{busy ? 'Asking …' : 'More'}</button>
    {/if}
  {/if}
</div>

<style>
  .page {
    max-width: 76rem;
    margin-inline: auto;
    padding: var(--s5) clamp(var(--s3), 2vw, var(--s6)) var(--s7);
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s4);
  }
  h1 {
    font-size: var(--text-xxl);
    font-weight: 400;
    letter-spacing: -0.015em;
  }
  form {
    position: relative;
    flex: 1 1 18rem;
    max-width: 34rem;
  }
  form :global(svg) {
    position: absolute;
    left: var(--s3);
    top: 50%;
    translate: 0 -50%;
    color: var(--ink-soft);
    pointer-events: none;
  }
  form .field {
    padding-left: 2.75rem;
    min-height: 3rem;
  }
  .filters {
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    gap: var(--s3);
    padding-block: var(--s4);
    border-bottom: 1px solid var(--line-strong);
  }
  .filters label {
    display: grid;
    gap: var(--s1);
    font-size: var(--text-s);
  }
  .filters .field {
    width: auto;
    max-width: 11rem;
  }
  .count {
    margin-left: auto;
    font-size: var(--text-s);
    min-height: 1.45em;
  }
  .wait {
    padding-block: var(--s6);
  }
  .list {
    min-height: 12rem;
  }
  .found a {
    display: grid;
    gap: var(--s1);
    padding-block: var(--s3);
    border-bottom: 1px solid var(--line);
    text-decoration: none;
  }
  .found a:hover .words {
    text-decoration: underline;
    text-decoration-thickness: 1px;
  }
  .words {
    font-size: var(--text-m);
  }
  .where {
    font-size: var(--text-s);
  }
  .more {
    margin-top: var(--s4);
  }
  @media (max-width: 46rem) {
    .filters label {
      flex: 1 1 40%;
    }
    .filters .field {
      width: 100%;
      max-width: none;
    }
  }
</style>
