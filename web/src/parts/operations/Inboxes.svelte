<script lang="ts">
  import type { Inbox } from '../../lib/api/questions';
  import { perSecond } from '../../lib/figures';
  import { STILL, type Course } from '../../lib/operations/operations.svelte';
  import { count, plural } from '../../lib/format';
  import { router } from '../../lib/router.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import Spark from '../Spark.svelte';

  interface Props {
    list: readonly Inbox[] | null;
    more: boolean;
    history: ReadonlyMap<string, Course>;
    error: string | null;
  }
  let { list, more, history, error }: Props = $props();

  const ROWS_MAX = 60;
  /** How long typing must pause before the list is filtered. */
  const TYPING_MS = 250;
  let opened = $state<string | null>(null);
  let typing: ReturnType<typeof setTimeout> | undefined;

  const filter = $derived({ inbox: router.query.get('inbox') ?? '', world: router.query.get('world') ?? '' });
  // The deepest inboxes matter most; otherwise they keep their order.
  const rows = $derived(
    list === null || list.length <= ROWS_MAX
      ? (list ?? [])
      : [...list].sort((a, b) => b.ready - a.ready).slice(0, ROWS_MAX),
  );
  const inbox = $derived(list?.find(({ name }) => name === opened) ?? null);

  function type(text: string): void {
    clearTimeout(typing);
    typing = setTimeout(() => router.ask({ ...filter, inbox: text.trim() }), TYPING_MS);
  }
</script>

<section aria-labelledby="inboxes">
  <div class="tools">
    <h2 id="inboxes">Inboxes</h2>
    <div class="filters">
      {#if worlds.all && worlds.all.length > 1}
        <label class="hidden-text" for="inbox-world">World</label>
        <select id="inbox-world" class="field" value={filter.world} onchange={(e) => router.ask({ ...filter, world: e.currentTarget.value })}>
          <option value="">All worlds</option>
          {#each worlds.all as world (world.name)}<option value={world.name}>{world.title}</option>{/each}
        </select>
      {/if}
      <label class="hidden-text" for="inbox-name">Part of an inbox’s name</label>
      <input id="inbox-name" type="search" class="field" autocomplete="off" autocapitalize="none" spellcheck="false" placeholder="Part of its name" value={filter.inbox} oninput={(e) => type(e.currentTarget.value)} />
    </div>
  </div>
  {#if list === null}
    <p class="soft">{error ? `Can’t be loaded: ${error}` : 'Asking …'}</p>
  {:else if list.length === 0}
    <p class="soft">{filter.inbox || filter.world ? 'No inbox has that name.' : 'The bus has no inboxes yet.'}</p>
  {:else}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="wide" tabindex="0" role="group" aria-label="Table of inboxes">
      <table>
        <thead>
          <tr>
            <th scope="col">Inbox</th>
            <th scope="col">Whose</th>
            <th scope="col" class="num">Ready</th>
            <th scope="col" class="num">In work</th>
            <th scope="col" class="num">Consumers</th>
            <th scope="col" class="spark">Depth, last five minutes</th>
            <th scope="col" class="num">In per second</th>
            <th scope="col" class="num">Out per second</th>
          </tr>
        </thead>
        <tbody>
          {#each rows as inbox (inbox.name)}
            <tr>
              <th scope="row"><button type="button" class="name" title="Its last five minutes" onclick={() => (opened = inbox.name)}>{inbox.name}</button></th>
              <td>{inbox.character ?? inbox.world}</td>
              <td class={['num', { deep: inbox.ready > 0 }]}>{count(inbox.ready)}</td>
              <td class="num">{count(inbox.unacked)}</td>
              <td class={['num', { none: inbox.consumers === 0 }]}>{inbox.consumers}</td>
              <td class="spark"><Spark values={(history.get(inbox.name) ?? STILL).depth} label="Depth of {inbox.name}, now {inbox.ready}" /></td>
              <td class="num">{perSecond(inbox.publishedPerSecond)}</td>
              <td class="num">{perSecond(inbox.deliveredPerSecond)}</td>
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
    {#if more}
      <p class="soft hint">The deepest {rows.length} of the first {plural(list.length, 'inbox', 'inboxes')}. Search by name to find the others.</p>
    {:else if list.length > rows.length}
      <p class="soft hint">The deepest {rows.length} of {plural(list.length, 'inbox', 'inboxes')}.</p>
    {/if}
  {/if}
</section>

{#if inbox}
  {const course = $derived(history.get(inbox.name) ?? STILL)}
  {#await import('./InboxSheet.svelte') then { default: InboxSheet }}
    <InboxSheet {inbox} {course} onclose={() => (opened = null)} />
  {/await}
{/if}

<style>
  .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s2) var(--s4);
    margin-bottom: var(--s3);
  }
  .tools h2 {
    margin: 0;
  }
  .filters {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  .filters .field {
    width: 12rem;
  }
  .name {
    font-family: var(--mono);
    font-size: 0.875rem;
    color: var(--ink);
    white-space: nowrap;
    text-decoration: underline;
    text-decoration-color: var(--line-strong);
    text-underline-offset: 0.2em;
  }
  :is(th, td).spark {
    width: 14rem;
    padding-left: var(--s5);
  }
  .deep {
    font-weight: 600;
    color: var(--brass);
  }
  .none {
    font-weight: 600;
    color: var(--velvet);
  }
  .hint {
    padding-top: var(--s3);
    font-size: var(--text-s);
  }
</style>
