<script lang="ts">
  import { untrack } from 'svelte';
  import { isPassing, type Conversation } from '../../lib/api/client';
  import { describeError } from '../../lib/api/plain';
  import { questions, type Found } from '../../lib/api/questions';
  import { clock } from '../../lib/clock.svelte';
  import { ago, fullTime, names, plural } from '../../lib/format';
  import { isWatched } from '../../lib/front';
  import { router } from '../../lib/router.svelte';
  import { to } from '../../lib/route';
  import { tree } from '../../lib/conversations/tree';
  import { worlds } from '../../lib/worlds.svelte';
  import ConversationRow from '../conversations/ConversationRow.svelte';
  import Notice from '../Notice.svelte';
  import SearchBox from '../SearchBox.svelte';
  import Snippet from '../conversations/Snippet.svelte';

  /** If `world` is null, the conversations of all worlds are listed. */
  let { world }: { world: string | null } = $props();

  type Page = { what: 'list'; items: Conversation[] } | { what: 'found'; items: Found[] };

  const KINDS = { duet: 'For two', side: 'Behind a back', group: 'In a group', scene: 'A scene', feed: 'Posts', session: 'With a person' };
  const RETRY_MS = 3_000;
  const PAGE = 50;
  /** The most items that are shown. To see others, the user must narrow the search. */
  const ITEMS_MAX = 1_000;

  const filter = $derived({
    q: router.query.get('q') ?? '',
    status: router.query.get('status') ?? '',
    kind: router.query.get('kind') ?? '',
    participant: router.query.get('participant') ?? '',
    sort: router.query.get('sort') ?? 'best',
  });
  let typed = $state(router.query.get('q') ?? '');
  let page = $state.raw<Page | null>(null);
  let next = $state<string | null>(null);
  let failure = $state<string | null>(null);
  /** Retries automatically after a transient failure. */
  let retry: ReturnType<typeof setTimeout> | undefined;
  let busy = $state(false);
  let latestRequest = 0;


  $effect(() => {
    void [filter, world];
    untrack(() => void load(null));
    return () => clearTimeout(retry);
  });

  function change(name: keyof typeof filter, value: string): void {
    const changed = { ...filter, [name]: value };
    router.ask({ ...kept(), ...changed, sort: changed.q === '' || changed.sort === 'best' ? '' : changed.sort });
  }

  /** The URL's parameters other than filters: the current world and list. */
  const kept = (): Record<string, string> => ({
    world: router.query.get('world') ?? '',
    of: worlds.named(world)?.mechanics.includes('travel') ? 'conversations' : '',
  });

  /** Loads the first page of the list, or the page after `cursor`. The latest request wins. */
  async function load(cursor: string | null): Promise<void> {
    latestRequest += 1;
    const request = latestRequest;
    clearTimeout(retry);
    busy = true;
    const { q, status, kind, participant, sort } = filter;
    const part = { limit: PAGE, ...(cursor === null ? {} : { cursor }) };
    try {
      if (q === '') {
        const list = await questions.conversations({ world: world ?? '', status, kind, participant, ...part });
        if (request !== latestRequest) return;
        const before = cursor !== null && page?.what === 'list' ? page.items : [];
        failure = null;
        page = { what: 'list', items: [...before, ...list.items] };
        next = list.nextCursor;
      } else {
        const list = await questions.search({ q, world: world ?? '', sort, ...part });
        if (request !== latestRequest) return;
        const before = cursor !== null && page?.what === 'found' ? page.items : [];
        failure = null;
        page = { what: 'found', items: [...before, ...list.items] };
        next = list.nextCursor;
      }
    } catch (error) {
      if (request !== latestRequest) return;
      failure = describeError(error);
      if (isPassing(error)) retry = setTimeout(() => void load(cursor), RETRY_MS);
    } finally {
      if (request === latestRequest) busy = false;
    }
  }

  const narrowed = $derived(Object.entries(filter).some(([name, value]) => name !== 'sort' && value !== ''));
</script>

<div class="filters" role="group" aria-label="Filters">
  <SearchBox label="Search what was said" bind:value={typed} asTyped onfind={(q) => change('q', q)} />
  {#if world === null}
    <label>
      <span class="soft">World</span>
      <select class="field" onchange={(e) => router.go(to.past(e.currentTarget.value, { ...Object.fromEntries(router.query), of: 'conversations' }))}>
        <option value="">All</option>
        {#each worlds.all?.filter(isWatched) ?? [] as { name, title } (name)}<option value={name}>{title}</option>{/each}
      </select>
    </label>
  {/if}
  {#if filter.q === ''}
    <label>
      <span class="soft">State</span>
      <select class="field" value={filter.status} onchange={(e) => change('status', e.currentTarget.value)}>
        <option value="">Any</option>
        <option value="ACTIVE">Going on</option>
        <option value="CLOSED">Over</option>
      </select>
    </label>
    <label>
      <span class="soft">Kind</span>
      <select class="field" value={filter.kind} onchange={(e) => change('kind', e.currentTarget.value)}>
        <option value="">Any</option>
        {#each Object.entries(KINDS) as [kind, name] (kind)}<option value={kind}>{name}</option>{/each}
      </select>
    </label>
    <label>
      <span class="soft">With</span>
      <input class="field" autocomplete="off" placeholder="Anybody" value={filter.participant} onchange={(e) => change('participant', e.currentTarget.value.trim())} />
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
  <Notice urgent title="The list can’t be shown" text={failure} action="Try again" onaction={() => load(null)} />
{:else if !page}
  <p class="soft waiting" role="status">Asking …</p>
{:else if page.items.length === 0}
  {#if narrowed}
    <Notice title="No matches" text="No conversation matches your search." action="Show all" onaction={() => { typed = ''; router.ask(kept()); }} />
  {:else}
    <Notice title="Nobody has talked yet" text="Look in on a world, and its conversations will be listed here." action="Look in" onaction={() => router.go(world === null ? to.home() : to.world(world))} />
  {/if}
{:else}
  {#if page.what === 'list'}
    <ul class="list" aria-busy={busy}>
      {#each tree(page.items) as { conversation, depth } (conversation.id)}
        <ConversationRow {conversation} {depth} many={world === null} />
      {/each}
    </ul>
  {:else}
    <ul class="list" aria-busy={busy}>
      {#each page.items as { message, conversation, snippet } (message.id)}
        <li class="found">
          <a href={to.message(conversation.id, message.id)}>
            <span class="speech words"><Snippet line={message.text} text={snippet.text} marks={snippet.marks} /></span>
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

<style>
  .filters {
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    gap: var(--s3);
    padding-bottom: var(--s4);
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
