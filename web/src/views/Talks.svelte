<script lang="ts">
  import { untrack } from 'svelte';
  import { heading } from '../lib/heading';
  import { me } from '../lib/me.svelte';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import { closedWorlds, watchClosedWorlds } from '../lib/talks/closed.svelte';
  import { gallery } from '../lib/talks/gallery.svelte';
  import { talkList } from '../lib/talks/list.svelte';
  import { targetOf } from '../lib/talks/target';
  import { worlds } from '../lib/worlds.svelte';
  import Notice from '../parts/Notice.svelte';
  import Joining from '../parts/talks/Joining.svelte';
  import OpenTalk from '../parts/talks/OpenTalk.svelte';
  import Stranger from '../parts/talks/Stranger.svelte';
  import YourTalks from '../parts/talks/YourTalks.svelte';
  import KeepSheet from '../parts/you/KeepSheet.svelte';
  import WhoIsHere from '../parts/you/WhoIsHere.svelte';

  const RETRY_MS = 3_000;

  let keeps = $state(false);

  const { route } = $derived(router);
  const character = $derived(route.view === 'chat' ? route.character : null);
  /** The id of the session or room in the address. */
  const current = $derived(route.view === 'chat' ? route.session : route.view === 'room' ? route.id : null);
  const isOpen = $derived(character !== null || current !== null);
  const target = $derived(isOpen ? null : targetOf(router.query));
  const isKnown = $derived(me.ready && me.account !== null && worlds.all !== null);
  /** The world of the open talk, if it is closed. */
  const closed = $derived(closedWorlds().homeOf(character) ?? closedWorlds().named(talkList().all.find(({ id, isClosed }) => id === current && isClosed)?.world));

  watchClosedWorlds();

  $effect(() => {
    if (!isOpen) document.title = 'Talks · Parlor';
  });
  $effect(() => {
    const list = talkList();
    void [worlds.running, gallery().edition];
    if (isKnown) untrack(() => void list.load());
  });
  // Reload the list after leaving a talk, which may have new lines.
  let wasOpen = false;
  $effect(() => {
    void current;
    const isNow = isOpen;
    untrack(() => wasOpen && isKnown && void talkList().load());
    wasOpen = isNow;
  });
  // Retry if the list failed to load.
  $effect(() => {
    const timer = talkList().error === null ? undefined : setInterval(() => void talkList().load(), RETRY_MS);
    return () => clearInterval(timer);
  });
</script>

<WhoIsHere>
  {#if worlds.all?.every(({ talk, rooms }) => talk === null && !rooms) && !isOpen && (me.account === null || (closedWorlds().all?.length === 0 && talkList().all.length === 0))}
    <Notice level={1} title="You can only listen here" text="The characters here talk among themselves." action="Listen to them" onaction={() => router.go(to.home())} />
  {:else if target}
    {#key router.query.toString()}<Joining {target} world={worlds.all?.find(({ name }) => name === router.query.get('world')) ?? null} />{/key}
  {:else if me.account === null}
    <Stranger {character} isTalk={current !== null} />
  {:else}
    {const account = $derived(me.account.id)}
    {#key me.visitor}
      <div class={['talks-page', { open: isOpen }]}>
        {#if !isOpen}
          <div class="greeting">
            <h1 class="page-title" {@attach heading()}>Good to see you{me.address}</h1>
            {#if me.isGuest}<button type="button" class="button" onclick={() => (keeps = true)}>Keep your talks</button>{/if}
            <a class="button primary" href={to.cards()}>New talk</a>
          </div>
        {/if}
        <YourTalks {current} />
        {#if isOpen}
          <!-- The talk connects anew when its world is opened. -->
          {#key closed === null}<OpenTalk {account} {character} id={current} {closed} onkeep={() => (keeps = true)} />{/key}
        {/if}
      </div>
    {/key}
  {/if}
</WhoIsHere>

{#if keeps && me.isGuest}<KeepSheet onclose={() => (keeps = false)} />{/if}

<style>
  .talks-page:not(.open) {
    max-width: 48rem;
    margin-inline: auto;
    padding: 0 var(--gutter) var(--s5);
  }
  .talks-page:not(.open) > :global(.talks) {
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  .open {
    display: grid;
    grid-template: minmax(0, 1fr) / clamp(17rem, 21vw, 24rem) minmax(0, 1fr);
    height: var(--free);
  }
  .greeting {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s3);
    padding-block: var(--s5) var(--s4);
  }
  h1 {
    flex: 1 1 14rem;
  }
  /* Only a large screen has room for the list beside a talk. */
  @media (width < 90rem) {
    .open {
      grid-template-columns: minmax(0, 1fr);
    }
    .open > :global(.talks) {
      display: none;
    }
  }
</style>
