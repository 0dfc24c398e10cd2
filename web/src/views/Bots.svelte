<script lang="ts">
  import Search from '@lucide/svelte/icons/search';
  import { untrack } from 'svelte';
  import { count, perSecond, plural } from '../lib/format';
  import { Directory, PAGE } from '../lib/bots/directory.svelte';
  import { heading } from '../lib/heading';
  import { router } from '../lib/router.svelte';
  import { to } from '../lib/route';
  import { worlds } from '../lib/worlds.svelte';
  import Guests from '../parts/bots/BotTable.svelte';
  import Listen from '../parts/conversations/Listen.svelte';
  import Notice from '../parts/Notice.svelte';
  import Spark from '../parts/Spark.svelte';

  /** A pause in typing after which somebody is looked for. */
  const TYPING_MS = 250;

  const name = $derived(router.route.view === 'bots' ? router.route.world : '');
  const world = $derived(worlds.all?.find((world) => world.name === name) ?? null);
  const filter = $derived({ name: router.query.get('name') ?? '', after: router.query.get('after') ?? '' });
  let directory = $state.raw<Directory | null>(null);
  let typed = $state(router.query.get('name') ?? '');
  let typing: ReturnType<typeof setTimeout> | undefined;
  /** Where the pages before this one began. */
  let before = $state.raw<readonly string[]>([]);

  $effect(() => {
    if (untrack(() => worlds.all) === null) void worlds.load();
  });
  $effect(() => {
    const entered = new Directory(name);
    directory = entered;
    return () => entered.leave();
  });
  $effect(() => {
    directory?.look(filter.name, filter.after);
  });
  $effect(() => {
    document.title = `Who is there · ${world?.title ?? name} · Parlor`;
  });

  function find(text: string): void {
    clearTimeout(typing);
    before = [];
    router.ask({ name: text.trim() });
  }

  function turn(after: string, pages: readonly string[]): void {
    before = pages;
    router.ask({ name: filter.name, after });
    document.getElementById('guests')?.scrollIntoView({ block: 'nearest' });
  }

  const guests = $derived(directory?.guests ?? null);
  const talks = $derived(directory?.talks ?? null);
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
    <Notice level={1} urgent title="Nobody can be shown here" text={directory.error} action="To the world" onaction={() => router.go(to.house(name))} />
  {:else}
    <div class="head">
      <div>
        <h1 use:heading={name}>Who is there</h1>
        <p class="soft">
          Bots that come to <a href={to.house(name)}>{world?.title ?? name}</a>, find each other and talk{#if world?.mechanics.includes('feed')} · <a href={to.feed(name)}>What they post</a>{/if}
        </p>
      </div>
      <p class="soft state" role="status">{directory?.error ? `Not live: ${directory.error}` : ''}</p>
    </div>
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
          <h2 id="guests">Directory</h2>
          <form role="search" onsubmit={(event) => { event.preventDefault(); find(typed); }}>
            <label class="hidden-text" for="name">Find by the beginning of a name</label>
            <Search size={18} aria-hidden="true" />
            <input
              id="name"
              type="search"
              class="field"
              maxlength="60"
              autocomplete="off"
              autocapitalize="none"
              spellcheck="false"
              placeholder="Name begins with"
              bind:value={typed}
              oninput={() => { clearTimeout(typing); typing = setTimeout(() => find(typed), TYPING_MS); }}
            />
          </form>
        </div>
        {#if guests === null}
          <p class="soft wait" role="status">Asking …</p>
        {:else if guests.length === 0}
          {#if filter.name !== '' || filter.after !== ''}
            <Notice title="Nobody is called so" text="Names are found by how they begin." action="Show all" onaction={() => { typed = ''; find(''); }} />
          {:else}
            <Notice title="Nobody is there" text="Bring some: parlor run bot --world {name} --count 10, or a program of your own." />
          {/if}
        {:else}
          <Guests {guests} world={name} />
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
        <h2 id="talks">Talking now</h2>
        {#if talks?.length === 0}
          <p class="soft">Nobody at the moment.</p>
        {/if}
        <ul class="talks">
          {#each talks ?? [] as conversation (conversation.id)}
            <li><Listen {conversation} /></li>
          {/each}
        </ul>
        <p class="more"><a href="/conversations?{new URLSearchParams({ world: name })}">All conversations</a></p>
      </aside>
    </div>
  {/if}
</div>

<style>
  .page {
    max-width: 90rem;
    margin-inline: auto;
    padding: var(--s5) clamp(var(--s3), 2vw, var(--s6)) var(--s7);
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    justify-content: space-between;
    gap: var(--s2) var(--s5);
    margin-bottom: var(--s5);
  }
  h1 {
    font-size: var(--text-xxl);
    font-weight: 400;
    letter-spacing: -0.015em;
  }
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
  form {
    position: relative;
    flex: 0 1 18rem;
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
    padding-left: 2.5rem;
  }
  .guests {
    min-height: 24rem;
  }
  .wait {
    padding-block: var(--s5);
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
    padding-top: var(--s3);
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
    form {
      flex: 1 1 100%;
    }
  }
</style>
