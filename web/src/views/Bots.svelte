<script lang="ts">
  import type { World } from '../lib/api/client';
  import { perSecond } from '../lib/figures';
  import { count, plural } from '../lib/format';
  import { Directory, PAGE } from '../lib/bots/directory.svelte';
  import { router } from '../lib/router.svelte';
  import { to } from '../lib/route';
  import BotTable from '../parts/bots/BotTable.svelte';
  import Listen from '../parts/conversations/Listen.svelte';
  import Notice from '../parts/Notice.svelte';
  import SearchBox from '../parts/SearchBox.svelte';
  import Spark from '../parts/Spark.svelte';
  import TabHead from '../parts/world/TabHead.svelte';

  let { world }: { world: World } = $props();

  const name = $derived(world.name);
  const filter = $derived({ name: router.query.get('name') ?? '', after: router.query.get('after') ?? '' });
  let directory = $state.raw<Directory | null>(null);
  let typed = $state(router.query.get('name') ?? '');
  /** The cursors of the previous pages. */
  let before = $state.raw<readonly string[]>([]);

  $effect(() => {
    const entered = new Directory(name);
    directory = entered;
    return () => entered.leave();
  });
  $effect(() => {
    directory?.look(filter.name, filter.after);
  });

  function find(text: string): void {
    before = [];
    router.ask({ name: text.trim() });
  }

  function turn(after: string, pages: readonly string[]): void {
    before = pages;
    router.ask({ name: filter.name, after });
    document.getElementById('guests')?.scrollIntoView({ block: 'nearest' });
  }

  const guests = $derived(directory?.guests ?? null);
  const conversations = $derived(directory?.conversations ?? null);
  const stats = $derived(directory?.stats ?? null);
  const figures = $derived([
    ['bots are there', directory?.count],
    ['conversations going on', stats?.conversationsActive],
    ['waiting to be sent', stats?.outboxDepth],
    ...(stats?.messagesLost ? ([['messages lost', stats.messagesLost]] as const) : []),
  ] as const);
  const shown = $derived(guests?.filter((guest) => guest.goneAt === null).length ?? 0);
</script>

<div class="page">
  {#if directory?.error && guests === null && directory.count === null}
    <Notice level={1} urgent title="Nobody can be shown here" text={directory.error} action="To the world" onaction={() => router.go(to.world(name))} />
  {:else}
    <TabHead {world} section="Directory" about="Which bots are in, since when, and how busy they are." />
    <p class="soft state" role="status">{directory?.error ? `Not live: ${directory.error}` : ''}</p>
    <dl class="figures">
      {#each figures as [what, value] (what)}
        <div><dd class="figure">{value === undefined || value === null ? '–' : count(value)}</dd><dt class="soft">{what}</dt></div>
      {/each}
      <div><dd class="figure">{stats ? perSecond(stats.messagesPerSecondOver10s) : '–'}</dd><dt class="soft">lines a second</dt></div>
      <div class="course">
        <dd><Spark values={directory?.population ?? []} label="Bots there in the last minutes, now {directory?.count ?? 'unknown'}" /></dd>
        <dt class="soft">coming and going</dt>
      </div>
    </dl>

    <div class="columns">
      <section aria-labelledby="guests" class="guests">
        <div class="tools">
          <h2 id="guests">Who is in</h2>
          <SearchBox label="Name begins with" bind:value={typed} asTyped onfind={find} />
        </div>
        {#if guests === null}
          <p class="soft waiting" role="status">Asking …</p>
        {:else if guests.length === 0}
          {#if filter.name !== '' || filter.after !== ''}
            <Notice title="No bot has that name" text="Type the beginning of a name." action="Show all" onaction={() => { typed = ''; find(''); }} />
          {:else}
            <Notice title="Nobody is there" text="Bots appear here as soon as they come in." action="About this world" onaction={() => router.go(to.about(name))} />
          {/if}
        {:else}
          <BotTable {guests} world={name} showsInboxes={world.mayOperate} />
          {#if before.length > 0 || filter.after !== '' || directory?.next}
            <nav class="pages" aria-label="Pages of the directory">
              <button type="button" class="button small" disabled={filter.after === ''} onclick={() => turn(before.at(-1) ?? '', before.slice(0, -1))}>Before</button>
              <button type="button" class="button small" disabled={!directory?.next} onclick={() => turn(directory?.next ?? '', [...before, filter.after])}>After</button>
              <span class="soft figure">
                {#if filter.name === '' && (before.length > 0 || filter.after === '')}
                  {count(before.length * PAGE + 1)} to {count(before.length * PAGE + shown)} of {count(directory?.count ?? 0)}
                {:else}
                  {plural(shown, 'bot')} on this page
                {/if}
              </span>
            </nav>
          {/if}
        {/if}
      </section>

      <aside aria-labelledby="talks">
        <div class="tools"><h2 id="talks">Talking now</h2><a class="more" href={to.past(name)}>All conversations</a></div>
        {#if conversations?.length === 0}
          <p class="soft">Nobody at the moment.</p>
        {/if}
        <ul class="talks">
          {#each conversations ?? [] as conversation (conversation.id)}
            <li><Listen {conversation} /></li>
          {/each}
        </ul>
      </aside>
    </div>
  {/if}
</div>

<style>
  .state {
    font-size: var(--text-s);
  }
  .figures {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(9rem, 1fr));
    border-block: 1px solid var(--line-strong);
    min-height: 5.5rem;
  }
  .figures div {
    padding: var(--s3) var(--s4) var(--s3) 0;
  }
  dd {
    font-size: var(--text-xl);
    line-height: 1.2;
  }
  dt {
    font-size: var(--text-s);
  }
  .course dd {
    min-height: 2.1rem;
  }
  .columns {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 22rem);
    gap: var(--s6);
    padding-top: var(--s5);
  }
  h2 {
    font-size: var(--text-l);
  }
  .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s3);
    margin-bottom: var(--s3);
  }
  .guests {
    min-height: 24rem;
  }
  .pages {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s3);
    padding-top: var(--s4);
    font-size: var(--text-s);
  }
  .talks {
    margin-top: var(--s3);
    min-height: 24rem;
  }
  .talks li {
    display: flex;
    border-bottom: 1px solid var(--line);
  }
  .more {
    font-size: var(--text-s);
  }
  @media (max-width: 60rem) {
    .columns {
      grid-template-columns: minmax(0, 1fr);
    }
    .talks,
    .guests {
      min-height: 0;
    }
  }
  @media (max-width: 30rem) {
    .figures {
      grid-template-columns: 1fr 1fr;
    }
  }
</style>
