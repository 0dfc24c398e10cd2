<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import { ask, client, describe } from '../../lib/api/client';
  import { names, plural } from '../../lib/format';
  import type { LiveWorld } from '../../lib/world/world.svelte';
  import { steady, tree } from '../../lib/conversations/tree';
  import Listen from '../conversations/Listen.svelte';
  import JoinIn from '../talks/JoinIn.svelte';

  let { house }: { house: LiveWorld } = $props();

  /** Rows that are shown; the others are counted. */
  const ROWS_MAX = 30;
  let places: readonly string[] = [];
  const branches = $derived.by(() => {
    const active = steady(places, house.active);
    places = active.map(({ id }) => id);
    return tree(active);
  });
  /** The last line at the table: those two are still there when nobody talks. */
  const latest = $derived(house.lines.findLast(({ kind, conversationKind }) => kind === 'line' && conversationKind !== 'side'));
  let failure = $state<string | null>(null);

  async function close(id: string): Promise<void> {
    failure = null;
    try {
      await ask(client.POST('/api/conversations/{id}/close', { params: { path: { id } } }));
    } catch (error) {
      failure = describe(error);
    }
  }
</script>

<section class="tables" aria-labelledby="tables-title">
  <h2 id="tables-title">
    Talking now <span class="soft figure">{house.active.length}{branches.length > ROWS_MAX ? `, the first ${plural(ROWS_MAX, 'row')}` : ''}</span>
  </h2>
  {#if branches.length > 0}
    <ul class="rows">
      {#each branches.slice(0, ROWS_MAX) as { conversation, depth } (conversation.id)}
        {@const who = names(conversation.participants)}
        <li style:--depth={Math.min(depth, 2)}>
          <Listen {conversation} />
          <JoinIn world={house.name} target={{ conversation: conversation.id }} where="with {who}" look="tiny" />
          {#if house.world?.mayOperate}
            <button type="button" class="icon-button close" aria-label="Close the conversation of {who}" title="Close this conversation" onclick={() => close(conversation.id)}>
              <X size={16} aria-hidden="true" />
            </button>
          {/if}
        </li>
      {/each}
    </ul>
  {:else if house.ready}
    <div class="none">
      <p class="soft">Nobody. Who talks is listed here; listen in{house.world?.mayOperate ? ', or end it' : ''}.</p>
      {#if latest}
        {@const who = names([latest.from, ...latest.to])}
        <JoinIn world={house.name} target={{ conversation: latest.conversationId }} where="with {who}" spelled />
      {/if}
    </div>
  {/if}
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
</section>

<style>
  /* Of one height, so that the transcript below stays where it is. */
  .tables {
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
    height: 10rem;
    padding: var(--s3) var(--s4) 0;
    border-bottom: 1px solid var(--line);
  }
  h2 {
    font-size: var(--text-m);
    padding-block: var(--s1);
  }
  .rows {
    position: relative;
    overflow-y: auto;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
  }
  .none {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    justify-items: start;
    align-content: start;
    gap: var(--s2);
    font-size: var(--text-s);
  }
  li {
    display: flex;
    align-items: center;
    padding-left: calc(var(--depth) * 1.25rem);
    height: 2rem;
    contain: layout style;
  }
  .close {
    width: 2rem;
    height: 2rem;
  }
  .failure {
    font-size: var(--text-xs);
    color: var(--velvet);
  }
</style>
