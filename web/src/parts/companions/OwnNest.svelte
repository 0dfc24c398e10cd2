<script lang="ts">
  import Coins from '@lucide/svelte/icons/coins';
  import { tick, untrack } from 'svelte';
  import { describeError } from '../../lib/api/plain';
  import { clock } from '../../lib/clock.svelte';
  import type { Companions, CompanionConversation } from '../../lib/companions/companions.svelte';
  import { Playback } from '../../lib/companions/playback.svelte';
  import { ago, fullTime, names, plural } from '../../lib/format';
  import { router } from '../../lib/router.svelte';
  import { theme } from '../../lib/theme.svelte';
  import { unread } from '../../lib/unread.svelte';
  import Notice from '../Notice.svelte';
  import JoinIn from '../talks/JoinIn.svelte';
  import StageAndColumn from '../world/StageAndColumn.svelte';
  import Choose from './Choose.svelte';
  import Feelings from './Feelings.svelte';
  import Notices from './Notices.svelte';
  import Past from './Past.svelte';
  import PlayedScene from './PlayedScene.svelte';
  import Player from './Player.svelte';
  import Runaways from './Runaways.svelte';
  import Scene from './Scene.svelte';
  import Team from './Team.svelte';

  let { owned }: { owned: Companions } = $props();

  const RETRY_MS = 3_000;
  const FRESH_MS = 60_000;
  /** How many stand in the room while nobody is talking. */
  const AT_HOME_MAX = 5;
  const PARTS = { latest: 'Listen', before: 'Earlier conversations', companions: 'Moods' };
  const OPENINGS: Record<string, string> = { absence: 'They missed you,', rare_event: 'Something rare happened' };
  type Part = keyof typeof PARTS;

  let playback = $state.raw<Playback | null>(null);
  let failure = $state<string | null>(null);
  let loadedAt = 0;

  const part = $derived((Object.keys(PARTS) as Part[]).find((one) => one === router.query.get('show')) ?? 'latest');
  const newest = $derived(owned.conversations[0] ?? null);
  const atHome = $derived(owned.moods?.companions ?? []);
  const isEmpty = $derived(atHome.length === 0 && owned.runaways.length === 0 && newest === null);
  /** No companion has anybody to talk to. */
  const isLonely = $derived(atHome.length < 2);
  const unheard = $derived(unread.count - (newest && !newest.readAt ? 1 : 0));

  $effect(() => {
    untrack(refresh);
    return () => untrack(() => playback)?.leave();
  });
  // The conversation in the URL, or else the latest, plays automatically once.
  $effect(() => {
    const first = owned.conversations.find(({ id }) => id === router.query.get('talk')) ?? newest;
    if (first && part === 'latest') untrack(() => playback === null && play(first));
  });
  // While it can't be seen, playback pauses and doesn't count as heard.
  $effect(() => {
    if (part !== 'latest') untrack(() => playback?.pause());
  });
  // Fetch updates when the user returns to the page, or when the badge reports some.
  $effect(() => {
    const again = (): void => {
      if (!document.hidden && Date.now() - loadedAt > FRESH_MS) refresh();
    };
    if (unread.count > 0) untrack(again);
    document.addEventListener('visibilitychange', again);
    return () => document.removeEventListener('visibilitychange', again);
  });
  $effect(() => {
    if (owned.error === null) return;
    const timer = setInterval(refresh, RETRY_MS);
    return () => clearInterval(timer);
  });

  function refresh(): void {
    loadedAt = Date.now();
    void owned.load();
  }

  const show = (wanted: Part): void => router.ask({ show: wanted === 'latest' ? '' : wanted });

  /**
   * Puts a conversation on the stage. With reduced motion, the user sees all of it at once, unless they ask to play it.
   */
  function play(wanted: CompanionConversation, isAsked = false): void {
    playback?.leave();
    playback = new Playback(wanted, () => void owned.read(wanted));
    if (theme.calm && !isAsked) playback.skip();
    else playback.play();
  }

  async function again(wanted: CompanionConversation): Promise<void> {
    play(wanted, true);
    show('latest');
    await tick();
    document.getElementById('stage-title')?.focus({ preventScroll: true });
  }

  function readAll(): void {
    failure = null;
    owned.readAll().catch((error: unknown) => (failure = describeError(error)));
  }
</script>

{#snippet latest()}
  {#if playback && !(isLonely && owned.settling)}
    {const { conversation } = $derived(playback)}
    {#key playback}
      <Player {playback}>
        {#snippet about()}
          {OPENINGS[conversation.about] ?? 'They talked about it'}
          <time datetime={conversation.createdAt} title={fullTime(conversation.createdAt)}>{ago(conversation.createdAt, clock.now)}</time>
        {/snippet}
        <JoinIn world={conversation.world} target={{ conversation: conversation.id }} where="with {names(conversation.participants.map(({ name }) => name))}" />
        {#if newest && newest.id !== conversation.id}<button type="button" class="button small" onclick={() => again(newest)}>To the latest</button>{/if}
      </Player>
    {/key}
  {:else if isLonely}
    <Choose {owned} />
  {:else}
    <div class="quiet">
      <h2>{owned.settling ? 'They are moving in' : 'Nothing was said yet'}</h2>
      <p class="soft" role="status">
        {owned.settling ? 'Somebody carries a lamp, somebody knows better where it goes …' : 'They talk only when nobody watches. Come back later, or see how they feel.'}
      </p>
      <button type="button" class="button" onclick={() => show('companions')}>Meet them</button>
    </div>
  {/if}
{/snippet}

<StageAndColumn>
  {#snippet stage()}
    {#if playback}
      <PlayedScene {playback} />
    {:else}
      <Scene world={owned.world} people={[...new Set([...owned.team, ...atHome])].slice(0, AT_HOME_MAX)} at={clock.now} />
    {/if}
    {#if owned.ready && !isEmpty}<p class="purse figure"><Coins size={18} aria-hidden="true" />{plural(owned.moods?.coins ?? 0, 'coin')}</p>{/if}
  {/snippet}
  {#snippet column()}
    {#if owned.error && !owned.ready}
      <Notice urgent title="The nest is out of reach" text={owned.error} action="Try again" onaction={refresh} />
    {:else if !owned.ready}
      <p class="soft waiting" role="status">Listening at the door …</p>
    {:else}
      <div class="nest">
        {#if !isEmpty}
          <div class="parts" role="group" aria-label="Your nest">
            {#each Object.entries(PARTS) as [key, name] (key)}
              {const count = $derived(key === 'before' ? unheard : key === 'companions' ? owned.runaways.length : 0)}
              <button type="button" aria-pressed={part === key} onclick={() => show(key as Part)}>
                {name}
                {#if count > 0}<b class="figure">{count >= 99 ? '99+' : count}<span class="hidden-text"> {key === 'before' ? 'not heard' : 'ran away'}</span></b>{/if}
              </button>
            {/each}
          </div>
        {/if}
        <div class="part">
          {#if part === 'latest' || isEmpty}
            {@render latest()}
          {:else if part === 'before'}
            <Past conversations={owned.conversations.slice(1)} onopen={(one) => void owned.read(one)} onplay={again}>
              {#if unheard > 0}<p class="all"><button type="button" class="button small" onclick={readAll}>Mark all as heard</button></p>{/if}
              {#if failure}<p class="all" role="alert">{failure}</p>{/if}
            </Past>
          {:else}
            {#if isLonely}<Choose {owned} />{/if}
            <Runaways {owned} />
            <Team {owned} />
            <Feelings {owned} />
            <Notices notices={owned.notices} />
          {/if}
        </div>
      </div>
    {/if}
  {/snippet}
</StageAndColumn>

<style>
  .purse {
    position: absolute;
    top: var(--s3);
    left: var(--s3);
    display: flex;
    align-items: center;
    gap: var(--s2);
    padding: var(--s1) var(--s3);
    border-radius: var(--round-full);
    background: #f6c945;
    color: #2b1d00;
    font-size: var(--text-s);
    font-weight: 600;
  }
  .nest {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  }
  .parts {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s1);
    padding: var(--s2) var(--s3);
    border-bottom: 1px solid var(--line);
  }
  .parts button {
    flex: auto;
    min-height: 2.25rem;
    padding-inline: var(--s2);
    border-radius: var(--round-full);
    font-size: var(--text-s);
    font-weight: 500;
  }
  .parts button:hover {
    background: color-mix(in srgb, var(--ink) 8%, transparent);
  }
  .parts button[aria-pressed='true'] {
    background: var(--action);
    color: var(--action-ink);
  }
  b {
    position: relative;
    padding-inline: 0.375rem;
    border-radius: var(--round-full);
    background: var(--velvet);
    color: var(--panel);
    font-size: var(--text-xs);
    font-weight: 600;
  }
  .part {
    position: relative;
    grid-row: 2;
    contain: size;
    overflow-y: auto;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
  }
  .quiet {
    display: grid;
    justify-items: center;
    gap: var(--s3);
    padding: var(--s6) var(--s4);
    text-align: center;
    text-wrap: balance;
  }
  h2 {
    font-size: var(--text-l);
  }
  .all {
    margin-bottom: var(--s3);
  }
</style>
