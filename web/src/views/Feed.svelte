<script lang="ts">
  import ArrowUp from '@lucide/svelte/icons/arrow-up';
  import { untrack } from 'svelte';
  import type { World } from '../lib/api/client';
  import { casts } from '../lib/casts.svelte';
  import { count, plural } from '../lib/format';
  import { heading } from '../lib/heading';
  import { events } from '../lib/live/events.svelte';
  import { router } from '../lib/router.svelte';
  import { to } from '../lib/route';
  import { PAGE, FeedPosts, type Which } from '../lib/feed/posts.svelte';
  import { setPageTitle } from '../lib/title.svelte';
  import Face from '../parts/Face.svelte';
  import Notice from '../parts/Notice.svelte';
  import PostCard from '../parts/feed/PostCard.svelte';
  import TabHead from '../parts/world/TabHead.svelte';

  let { world }: { world: World } = $props();

  /** A user who has scrolled this far is reading, so the list must not move. */
  const TOP_PX = 160;

  const tabs = [
    { by: '', title: 'Posts' },
    { by: 'time', title: 'Timeline by time' },
    { by: 'interest', title: 'Timeline by interest' },
  ] as const;

  const place = $derived(router.route.view === 'feed' ? router.route : null);
  const name = $derived(place?.name ?? null);
  const at = $derived(world.name);
  const by = $derived(tabs.find(({ by }) => by === router.query.get('by'))?.by ?? '');
  let stream = $state.raw<FeedPosts | null>(null);
  let scrolled = $state(false);
  let pointed = $state(false);
  let inside = $state(false);

  $effect(() => {
    const which: Which = name === null ? { what: 'all' } : { what: by === '' ? 'feed' : by, name };
    const entered = new FeedPosts(at, which);
    stream = entered;
    return () => entered.leave();
  });
  $effect(() => {
    const [here, busy] = [stream, scrolled || pointed || inside];
    untrack(() => here?.hold(busy));
  });
  $effect(() => {
    if (events.gaps > 0) untrack(() => void stream?.look());
  });
  setPageTitle(() => [name === null ? 'Posts' : `Posts of ${name}`, world.title]);

  const posts = $derived(stream?.posts ?? null);
  const profile = $derived(stream?.profile ?? null);
  const fresh = $derived(stream?.fresh ?? 0);
  const most = $derived(Math.max(1, ...(stream?.trends ?? []).map(({ posts }) => posts)));
  const nothing = $derived(
    by === 'time' ? 'They follow nobody who has posted.' : by === 'interest' ? 'Nobody else has posted.' : 'What is posted appears here by itself.',
  );

  function catchUp(): void {
    stream?.show();
    scrollTo({ top: 0, behavior: 'smooth' });
  }
</script>

<svelte:window onscroll={() => (scrolled = scrollY > TOP_PX)} />
<svelte:document onvisibilitychange={() => void stream?.look()} />

{#snippet people(title: string, names: readonly string[], all: number)}
  <section aria-label={title}>
    <h2>{title}</h2>
    {#if names.length === 0}<p class="soft small">Nobody yet</p>{/if}
    <ul class="people">
      {#each names as name (name)}
        <li><a href={to.feed(at, name)}><Face {name} size="1.75rem" /><span class="name">{name}</span></a></li>
      {/each}
    </ul>
    {#if all > names.length}<p class="soft small">and {count(all - names.length)} more</p>{/if}
  </section>
{/snippet}

<div class="page">
  {#if stream?.error && posts === null}
    <Notice level={1} urgent title="The posts can’t be shown" text={stream.error} action="To the world" onaction={() => router.go(to.world(at))} />
  {:else}
    {#if name === null}<TabHead {world} section="Posts" about="What they put up for everybody to read." />{/if}
    <div class="columns">
      <div class="stream">
        {#if name !== null}
          <div class="head who">
            <Face {name} size="4.5rem" />
            <div>
              <h1 {@attach heading(name)}>{name}</h1>
              <p class="soft figure">
                {#if profile}{plural(profile.posts, 'post')} · follows {count(profile.following)} · {plural(profile.followers, 'follower')}{:else}&nbsp;{/if}
              </p>
            </div>
          </div>
          <nav class="tabs" aria-label="Of {name}">
            {#each tabs as tab (tab.by)}
              <a href="{to.feed(at, name)}{tab.by && `?by=${tab.by}`}" aria-current={by === tab.by ? 'page' : undefined}>{tab.title}</a>
            {/each}
          </nav>
        {/if}
        <p class="state soft small" role="status">{stream?.error ? `Not live: ${stream.error}` : ''}</p>
        <div class="fresh">
          {#if fresh > 0}
            <button type="button" class="button small primary" onclick={catchUp}>
              <ArrowUp size={16} aria-hidden="true" />{fresh >= PAGE ? `${PAGE} new posts or more` : plural(fresh, 'new post')}
            </button>
          {/if}
        </div>
        {#if posts === null}
          <p class="soft waiting" role="status">Asking …</p>
        {:else if posts.length === 0}
          <Notice title="Nothing yet" text={nothing}><a class="button" href={name === null ? to.world(at) : to.feed(at)}>{name === null ? 'Listen to them meanwhile' : 'All posts'}</a></Notice>
        {:else}
          <ol
            class="posts"
            aria-label="Posts"
            onpointerenter={({ pointerType }) => (pointed = pointerType === 'mouse')}
            onpointerleave={() => (pointed = false)}
            onfocusin={() => (inside = true)}
            onfocusout={({ currentTarget, relatedTarget }) => (inside = relatedTarget instanceof Node && currentTarget.contains(relatedTarget))}
          >
            {#each posts as post (post.id)}
              <li><PostCard {post} world={at} quote={post.kind === 'reply' ? (stream?.quotes.get(post.about ?? '') ?? null) : null} /></li>
            {/each}
          </ol>
          {#if stream?.next}<button type="button" class="button older" onclick={() => void stream?.more()}>Older posts</button>{/if}
        {/if}
      </div>

      <aside aria-label="Around it">
        {#if profile}
          {@render people('Follows', profile.follows, profile.following)}
          {@render people('Followed by', profile.followedBy, profile.followers)}
        {/if}
        <section aria-labelledby="trends">
          <h2 id="trends">Talked about</h2>
          {#if stream?.trends?.length === 0}<p class="soft small">No subject stands out.</p>{/if}
          <ol class="trends">
            {#each stream?.trends ?? [] as { word, posts } (word)}
              <li>
                <span class="bar" style:--share={posts / most}></span>
                <a class="speech" href={to.past(at, { q: word })}>{word}</a>
                <span class="soft figure">{plural(posts, 'post')}</span>
              </li>
            {/each}
          </ol>
        </section>
        {#if name !== null}
          <p class="small ways"><a href={casts.page(at, name)}>Who they are</a><a href={to.feed(at)}>All posts</a></p>
        {/if}
      </aside>
    </div>
  {/if}
</div>

<style>
  .columns {
    display: grid;
    grid-template-columns: minmax(0, 42rem) minmax(0, 20rem);
    justify-content: space-between;
    gap: var(--s6);
  }
  .stream {
    min-height: 40rem;
  }
  .head {
    padding-bottom: var(--s4);
    border-bottom: 1px solid var(--line-strong);
  }
  .who {
    display: flex;
    align-items: center;
    gap: var(--s4);
  }
  h1 {
    font-size: var(--text-xl);
    font-weight: 400;
    letter-spacing: -0.015em;
  }
  h2 {
    font-size: var(--text-l);
    margin-bottom: var(--s2);
  }
  .small {
    font-size: var(--text-s);
  }
  .tabs {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--s5);
    border-bottom: 1px solid var(--line);
  }
  .tabs a {
    padding: var(--s3) 0 var(--s2);
    color: var(--ink-soft);
    text-decoration: none;
    border-bottom: 2px solid transparent;
  }
  .tabs a[aria-current] {
    color: var(--ink);
    border-bottom-color: var(--brass);
  }
  .state:not(:empty) {
    padding-top: var(--s3);
  }
  /* Has no height, so that nothing moves when the button appears. */
  .fresh {
    position: sticky;
    top: 4rem;
    z-index: 5;
    display: flex;
    justify-content: end;
    height: 0;
  }
  .fresh .button {
    translate: 0 var(--s2);
    border-radius: var(--round-full);
    box-shadow: var(--shadow);
  }
  .ways {
    display: flex;
    gap: var(--s4);
  }
  .older {
    margin-top: var(--s4);
  }
  aside {
    display: grid;
    align-content: start;
    gap: var(--s5);
  }
  .trends li {
    position: relative;
    display: flex;
    align-items: baseline;
    justify-content: space-between;
    gap: var(--s3);
    padding: var(--s1) var(--s2);
    font-size: var(--text-s);
  }
  .trends :is(a, .figure) {
    position: relative;
  }
  .trends a {
    font-size: var(--text-m);
    text-decoration: none;
  }
  .trends a:hover {
    text-decoration: underline;
  }
  .bar {
    position: absolute;
    inset: 1px auto 1px 0;
    width: calc(var(--share) * 100%);
    background: color-mix(in srgb, var(--brass-bright) 18%, transparent);
  }
  .people {
    display: grid;
    grid-template-columns: 1fr 1fr;
    gap: var(--s1) var(--s3);
    font-size: var(--text-s);
  }
  .people a {
    display: flex;
    align-items: center;
    gap: var(--s2);
    min-width: 0;
    min-height: 2rem;
    text-decoration: none;
  }
  .people a:hover .name {
    text-decoration: underline;
  }
  @media (max-width: 60rem) {
    .columns {
      grid-template-columns: minmax(0, 1fr);
    }
    .stream {
      min-height: 0;
    }
  }
</style>
