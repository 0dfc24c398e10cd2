<script lang="ts">
  import Coins from '@lucide/svelte/icons/coins';
  import FastForward from '@lucide/svelte/icons/fast-forward';
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import RotateCcw from '@lucide/svelte/icons/rotate-ccw';
  import { tick, untrack } from 'svelte';
  import { companionsOf, type Companions, type Talk } from '../lib/companions/companions.svelte';
  import { Playback } from '../lib/companions/playback.svelte';
  import { clock } from '../lib/clock.svelte';
  import { ago, fullTime, names, plural } from '../lib/format';
  import { hasCompanions } from '../lib/front';
  import { heading } from '../lib/heading';
  import { feed } from '../lib/live/feed.svelte';
  import { me } from '../lib/me.svelte';
  import { router } from '../lib/router.svelte';
  import { to } from '../lib/route';
  import { theme } from '../lib/theme.svelte';
  import { unread } from '../lib/unread.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import Choose from '../parts/companions/Choose.svelte';
  import Avatar from '../parts/companions/Avatar.svelte';
  import Feelings from '../parts/companions/Feelings.svelte';
  import Scene from '../parts/companions/Scene.svelte';
  import Past from '../parts/companions/Past.svelte';
  import Runaways from '../parts/companions/Runaways.svelte';
  import Script from '../parts/companions/Script.svelte';
  import Team from '../parts/companions/Team.svelte';
  import Upshot from '../parts/companions/Upshot.svelte';
  import SignIn from '../parts/you/SignIn.svelte';
  import Notice from '../parts/Notice.svelte';
  import JoinIn from '../parts/talks/JoinIn.svelte';

  const RETRY_MS = 3_000;
  const FRESH_MS = 60_000;

  const world = $derived(router.query.get('world'));
  let owned = $state.raw<Companions | null>(null);
  let playback = $state.raw<Playback | null>(null);
  let log: HTMLElement | undefined = $state();
  let loadedAt = 0;
  /** The reader began to play it. */
  let played = false;

  /** Whether a world of this server has companions; null until it is known. */
  const isAny = $derived(worlds.all?.some(hasCompanions) ?? null);
  const talk = $derived(playback?.talk ?? null);
  const newest = $derived(owned?.talks[0] ?? null);
  const past = $derived(owned?.talks.slice(1) ?? []);
  const nobody = $derived(owned?.moods?.companions.length === 0 && owned.runaways.length === 0);
  /** Nobody is there who could talk with somebody. */
  const lonely = $derived((owned?.moods?.companions.length ?? 0) < 2);
  const openings: Record<string, string> = {
    absence: 'They missed you, and talked about',
    rare_event: 'Something rare happened:',
  };

  document.title = 'The nest · Parlor';
  // Nothing is kept open for this view.
  feed.leave();

  $effect(() => {
    if (!untrack(() => me.ready)) void me.load();
  });
  $effect(() => {
    if (me.account === null || !isAny) return;
    const entered = companionsOf(me.account.id, world);
    owned = entered;
    untrack(() => void refresh(entered));
    return () => {
      untrack(() => playback)?.leave();
      playback = null;
    };
  });
  // The latest conversation begins by itself, once.
  $effect(() => {
    if (newest && untrack(() => playback) === null) untrack(() => stage(newest));
  });
  // What is new is asked for when somebody comes back to look, or the badge tells of it.
  $effect(() => {
    const count = unread.count;
    const again = (): void => {
      if (!document.hidden && owned && Date.now() - loadedAt > FRESH_MS) void refresh(owned);
    };
    if (count > 0) untrack(again);
    document.addEventListener('visibilitychange', again);
    return () => document.removeEventListener('visibilitychange', again);
  });
  $effect(() => {
    if (me.error === null && (owned === null || owned.error === null)) return;
    const timer = setInterval(() => void (me.ready ? owned?.load() : me.load()), RETRY_MS);
    return () => clearInterval(timer);
  });
  // The last line stays in sight.
  $effect(() => {
    void [playback?.shown, playback?.typing];
    // Whoever had all of it at once begins at its top.
    if (!playback || (theme.calm && !untrack(() => played))) return;
    void tick().then(() => log?.scrollTo({ top: log.scrollHeight, behavior: theme.calm ? 'auto' : 'smooth' }));
  });

  async function refresh(of: Companions): Promise<void> {
    loadedAt = Date.now();
    await of.load();
  }

  /** Puts a conversation on the stage. */
  function stage(wanted: Talk): void {
    playback?.leave();
    playback = new Playback(wanted, () => void owned?.read(wanted));
    // Whoever wants no movement has all of it at once, and plays it if they like.
    played = !theme.calm;
    if (theme.calm) playback.skip();
    else playback.play();
  }

  function replay(): void {
    played = true;
    playback?.play();
  }

  function again(wanted: Talk): void {
    stage(wanted);
    if (theme.calm) replay();
    document.getElementById('stage')?.scrollIntoView({ block: 'start', behavior: theme.calm ? 'auto' : 'smooth' });
    document.getElementById('stage-title')?.focus({ preventScroll: true });
  }
</script>

{#snippet three()}
  <span class="three">
    <Avatar character="one" creature="one" mood="happy" size="min(7rem, 24vw)" /><Avatar character="two" creature="two" mood="neutral" size="min(9rem, 30vw)" /><Avatar character="three" creature="three" mood="unhappy" size="min(7rem, 24vw)" />
  </span>
{/snippet}

{#if !me.ready}
  {#if me.error}
    <Notice level={1} urgent title="The nest is out of reach" text={me.error} action="Try again" onaction={() => me.load()} />
  {:else}
    <p class="soft wait" role="status">One moment …</p>
  {/if}
{:else if isAny === false || owned?.closed}
  <Notice
    level={1}
    title="Nobody nests here"
    text="This server has no world in which people own companions."
    action="To the first page"
    onaction={() => router.go(to.house(null))}
  />
{:else if me.account === null}
  <SignIn
    title="The nest"
    lead="Your companions talk while you are away. Come in and hear who fell out, who made up, and who has run off into the woods."
    note="Only you hear yours."
    picture={three}
  />
{:else if owned?.error && !owned.ready}
  <Notice level={1} urgent title="The nest is out of reach" text={owned.error} action="Try again" onaction={() => owned?.load()} />
{:else if !owned?.ready}
  <p class="soft wait" role="status">Listening at the door …</p>
{:else}
  <div class="nest" class:alone={nobody && owned.notices.length === 0}>
    <header class="head">
      <div>
        <h1 use:heading>While you were away</h1>
        <p class="soft">
          {#if nobody}Your nest is empty{me.address}.{:else if unread.count > 1}{unread.count >= 100 ? '100 or more' : unread.count} conversations you have not heard{me.address}.{:else if newest}They last talked {ago(newest.createdAt, clock.now)}{me.address}.{:else}They have not talked yet{me.address}.{/if}
        </p>
      </div>
      <p class="purse figure"><Coins size={20} aria-hidden="true" />{plural(owned.moods?.coins ?? 0, 'coin')}</p>
    </header>

    <div class="main">
      {#if lonely}<Choose {owned} />{/if}
      {#if playback && talk}
        <section class="stage" id="stage" aria-labelledby="stage-title">
          {#key playback}
            <Scene {playback} />
          {/key}
          <div class="bar">
            <div class="titles">
              <h2 id="stage-title" tabindex="-1">{talk.topic}</h2>
              <p class="soft small">
                {openings[talk.about] ?? 'They talked about it'}
                <time datetime={talk.createdAt} title={fullTime(talk.createdAt)}>{ago(talk.createdAt, clock.now)}</time>
              </p>
            </div>
            <div class="controls">
              <JoinIn world={talk.world} target={{ conversation: talk.id }} where="with {names(talk.participants.map(({ name }) => name))}" />
              {#if newest && newest.id !== talk.id}
                <button type="button" class="button small" onclick={() => again(newest)}>To the latest</button>
              {/if}
              {#if playback.running}
                <button type="button" class="button small" onclick={() => playback?.pause()}><Pause size={16} aria-hidden="true" /> Hold on</button>
              {:else if !playback.done}
                <button type="button" class="button small primary" onclick={() => playback?.resume()}><Play size={16} aria-hidden="true" /> Go on</button>
              {/if}
              {#if !playback.done || playback.running}
                <button type="button" class="button small" onclick={() => playback?.skip()}><FastForward size={16} aria-hidden="true" /> Skip</button>
              {:else}
                <button type="button" class="button small" onclick={replay}><RotateCcw size={16} aria-hidden="true" /> Replay</button>
              {/if}
            </div>
          </div>
          <!-- Told line by line to whoever hears the page; scrolled by keyboard, too. -->
          <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
          <div class="log" bind:this={log} tabindex="0" role="log" aria-label="What they say">
            {#key playback}
              <Script people={talk.participants} lines={playback.lines} typing={playback.typing} live over={playback.done && !playback.running} />
            {/key}
            {#if playback.done && !playback.running}
              <div class="end"><Upshot {talk} /></div>
            {/if}
          </div>
        </section>
      {:else if !lonely}
        <section class="stage none" aria-labelledby="stage-title">
          {@render three()}
          <h2 id="stage-title">{owned.settling ? 'They are moving in' : 'Nothing was said yet'}</h2>
          <p class="soft" role="status">
            {#if owned.settling}Somebody carries a lamp, somebody knows better where it goes …{:else}They talk twice a day, and only when nobody watches. Come back later.{/if}
          </p>
        </section>
      {/if}
      {#if !nobody || past.length > 0}<Past talks={past} onopen={(one) => void owned?.read(one)} onplay={again} />{/if}
    </div>

    {#if !nobody || owned.notices.length > 0}<aside class="beside" aria-label="Your companions">
      {#if !nobody}
        <Runaways {owned} />
        <Team {owned} />
        <Feelings {owned} />
      {/if}
      {#if owned.notices.length > 0}
        <section class="news" aria-labelledby="news-title">
          <h2 id="news-title">What happened</h2>
          <ul class="items">
            {#each owned.notices as notice (notice.id)}
              <li><p>{notice.text}</p><time class="soft small" datetime={notice.createdAt} title={fullTime(notice.createdAt)}>{ago(notice.createdAt, clock.now)}</time></li>
            {/each}
          </ul>
        </section>
      {/if}
    </aside>{/if}
  </div>
{/if}

<style>
  .wait {
    padding: var(--s7) clamp(var(--s3), 2vw, var(--s6));
  }
  .nest {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr) clamp(21rem, 30vw, 46rem);
    grid-template-areas: 'head beside' 'main beside';
    min-height: var(--free);
  }
  .nest.alone {
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    grid-template-areas: 'head' 'main';
  }
  .head {
    grid-area: head;
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    justify-content: space-between;
    gap: var(--s2) var(--s5);
    padding: var(--s4) clamp(var(--s3), 2vw, var(--s5));
  }
  h1 {
    font-size: var(--text-xxl);
    font-weight: 400;
    letter-spacing: -0.015em;
  }
  .purse {
    display: inline-flex;
    align-items: center;
    gap: var(--s2);
    padding: var(--s1) var(--s4);
    border-radius: var(--round-full);
    background: #f6c945;
    color: #2b1d00;
    font-weight: 600;
  }
  .main {
    grid-area: main;
    min-width: 0;
  }
  .beside {
    grid-area: beside;
    background: var(--panel);
    border-left: 1px solid var(--line);
  }
  .stage {
    margin-inline: clamp(var(--s3), 2vw, var(--s5));
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    background: var(--wall-high);
    box-shadow: var(--shadow);
    overflow: hidden;
    scroll-margin-top: 4rem;
  }
  .bar {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s2) var(--s4);
    padding: var(--s3) var(--s4);
    border-block: 1px solid var(--line);
    background: var(--panel);
  }
  .titles {
    flex: 1 1 14rem;
    min-width: 0;
  }
  h2 {
    font-size: var(--text-l);
  }
  #stage-title::first-letter {
    text-transform: uppercase;
  }
  .small {
    font-size: var(--text-s);
  }
  .controls {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  .log {
    position: relative;
    height: clamp(18rem, 42vh, 34rem);
    overflow-y: auto;
    overscroll-behavior: contain;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
    padding: var(--s4);
  }
  .log:focus-visible {
    outline-offset: -2px;
  }
  .end {
    margin-top: var(--s4);
  }
  .none {
    display: grid;
    justify-items: center;
    gap: var(--s2);
    padding: var(--s6) var(--s4) var(--s7);
    text-align: center;
  }
  .none p {
    max-width: 30rem;
    text-wrap: balance;
  }
  .three {
    display: flex;
    align-items: end;
    margin-bottom: var(--s3);
  }
  .three > :global(.avatar + .avatar) {
    margin-left: -0.75rem;
  }
  .news {
    padding: var(--s5) clamp(var(--s3), 2vw, var(--s5));
    border-top: 1px solid var(--line);
  }
  .items {
    display: grid;
    gap: var(--s3);
    margin-top: var(--s3);
  }
  .items li {
    list-style: none;
  }
  @media (max-width: 64rem) {
    .nest {
      grid-template: auto auto auto / minmax(0, 1fr);
      grid-template-areas: 'head' 'main' 'beside';
    }
    .beside {
      border-left: 0;
      border-top: 1px solid var(--line);
    }
  }
</style>
