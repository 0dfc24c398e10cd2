<script lang="ts">
  import { untrack } from 'svelte';
  import { clock } from '../../lib/clock.svelte';
  import { ago, fullTime } from '../../lib/format';
  import { me } from '../../lib/me.svelte';
  import { talkList } from '../../lib/talks/list.svelte';
  import { plainOf } from '../../lib/markdown/plain';
  import { fetchNews, type News } from '../../lib/talks/meanwhile';
  import { worlds } from '../../lib/worlds.svelte';
  import TalkFace from './TalkFace.svelte';

  // The last talk to resume, and what happened meanwhile; nothing for a stranger.

  let heard = $state.raw<{ visitor: string; news: readonly News[] } | null>(null);

  const isKnown = $derived(me.ready && me.account !== null && worlds.all !== null);
  const latest = $derived(isKnown ? talkList().all[0] : undefined);
  const news = $derived(isKnown && heard?.visitor === me.visitor ? heard.news : []);

  $effect(() => {
    const { visitor } = me;
    if (!isKnown) return;
    untrack(() => {
      void talkList().load();
      if (!me.isGuest) void fetchNews(worlds.all ?? []).then((found) => (heard = { visitor, news: found }));
    });
  });
</script>

{#snippet when(at: string)}
  <time class="soft figure" datetime={at} title={fullTime(at)}>{ago(at, Math.max(clock.now, Date.parse(at)))}</time>
{/snippet}

{#if latest || news.length > 0}
  <div class="go-on">
    {#if latest}
      <a class="card last" href={latest.path}>
        <TalkFace of={latest} size="3.5rem" />
        <span class="text">
          <span class="first"><span class="name">{!latest.isClosed ? `Go on with ${latest.name}` : `Your talk with ${latest.name} is in a closed world`}</span> {@render when(latest.at)}</span>
          {#if latest.last}<span class="speech two-lines">{plainOf(latest.last.content)}</span>{/if}
        </span>
      </a>
    {/if}
    {#if news.length > 0}
      <section class="card" aria-labelledby="meanwhile-title">
        <h2 id="meanwhile-title">While you were away</h2>
        <ul class="news">
          {#each news as { key, path, text, detail, at } (key)}
            <li><a href={path} class="what">{text}</a> <span class="soft detail">{plainOf(detail)}</span> {@render when(at)}</li>
          {/each}
        </ul>
      </section>
    {/if}
  </div>
{/if}

<style>
  .go-on {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 22rem), 1fr));
    gap: var(--s3);
  }
  .card {
    padding: var(--s3) var(--s4);
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  .last {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s4);
    align-items: center;
    border-left: 4px solid var(--brass-bright);
    text-decoration: none;
  }
  .last:hover .name {
    text-decoration: underline;
    text-underline-offset: 0.2em;
  }
  .text {
    display: grid;
    line-height: 1.3;
  }
  .name,
  h2 {
    font-size: var(--text-m);
    font-weight: 600;
  }
  time {
    flex: none;
    font-size: var(--text-xs);
    white-space: nowrap;
  }
  li {
    display: flex;
    align-items: baseline;
    gap: var(--s2);
    margin-top: var(--s1);
    font-size: var(--text-s);
  }
  .what {
    min-height: 1.5rem;
  }
  .detail {
    flex: 1 1 0;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  @media (width < 30rem) {
    .detail {
      display: none;
    }
    li {
      justify-content: space-between;
    }
  }
</style>
