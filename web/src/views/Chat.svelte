<script lang="ts">
  import { untrack } from 'svelte';
  import { describe } from '../lib/api/client';
  import { askLines, ChatHouse, type Companion, type PastTalk } from '../lib/chat/house.svelte';
  import { ChatTalk } from '../lib/chat/talk.svelte';
  import { Tray } from '../lib/chat/tray';
  import { hasChat } from '../lib/front';
  import { me } from '../lib/me.svelte';
  import { offerPictures } from '../lib/pictures';
  import { router } from '../lib/router.svelte';
  import { to } from '../lib/route';
  import { worlds } from '../lib/worlds.svelte';
  import Cast from '../parts/Cast.svelte';
  import Gallery from '../parts/talks/Gallery.svelte';
  import Room from '../parts/talks/Room.svelte';
  import SignIn from '../parts/you/SignIn.svelte';
  import Talks from '../parts/talks/TalkList.svelte';
  import Notice from '../parts/Notice.svelte';

  const RETRY_MS = 3_000;

  interface Doomed {
    title: string;
    text: string;
    /** The person is asked for their password first. */
    asks?: boolean;
    drop: (password: string) => Promise<void>;
  }

  const account = $derived(me.account?.id ?? null);
  const tables = $derived(worlds.all?.filter(hasChat) ?? []);
  // Who signs in finds nothing of who was here before.
  const house = $derived(new ChatHouse(account));
  let talk = $state.raw<ChatTalk | null>(null);
  let failure = $state<string | null>(null);
  let makes = $state(false);
  /** Whether the account is looked at. */
  let accounts = $state(false);
  /** What is about to be deleted. */
  let doomed = $state.raw<Doomed | null>(null);

  const character = $derived(router.route.view === 'chat' ? router.route.character : null);
  const wanted = $derived(router.route.view === 'chat' ? router.route.session : null);
  const companion = $derived(house.find(character));
  const name = $derived(companion?.name ?? talk?.name ?? house.talks.find((past) => past.character === character)?.name ?? 'Somebody');
  const pictures = $derived(new Map([...house.met, ...house.companions].map(({ name, picture }) => [name, picture])));
  /** The character by whose address somebody came: they look, and have not asked to sit down. */
  let lookedAt = untrack(() => (wanted === null ? character : null));
  offerPictures((who) => pictures.get(who) ?? null);

  $effect(() => {
    document.title = character && house.ready ? `${name} · Parlor` : 'A table for two · Parlor';
  });
  $effect(() => {
    if (!untrack(() => me.ready)) void me.load();
  });
  $effect(() => {
    const entered = house;
    if (entered.account !== null) untrack(() => void entered.load());
    return () => {
      [makes, accounts, doomed] = [false, false, null];
    };
  });
  $effect(() => {
    const [entered, who] = [house, character];
    if (entered.ready && who !== null && untrack(() => companion) === null) untrack(() => void meet(entered, who));
  });
  // While the page can't be had it asks again by itself.
  $effect(() => {
    if (me.error === null && house.error === null) return;
    const timer = setInterval(() => void (me.ready ? house.load() : me.load()), RETRY_MS);
    return () => clearInterval(timer);
  });
  // One talk at a time; its address gets its id once the server has told it.
  $effect(() => {
    const [who, session, person] = [character, wanted, account];
    if (who === null || person === null) return;
    untrack(() => {
      const goesOn = talk?.character === who && talk.session === session && talk.tray.account === person;
      if (goesOn && session !== null) return;
      talk?.leave();
      talk = new ChatTalk(who, session, new Tray(person), askLines);
      if (who !== lookedAt) talk.sitDown();
    });
  });
  $effect(() => {
    if (character !== lookedAt) lookedAt = null;
    if (character !== null && account !== null) return;
    untrack(() => talk)?.leave();
    talk = null;
  });
  $effect(() => () => untrack(() => talk)?.leave());
  $effect(() => {
    const session = talk?.session ?? null;
    if (session !== null && character !== null && wanted === null) {
      untrack(() => router.go(to.chatWith(character, session), { replace: true, stay: true }));
    }
  });
  // The list of talks tells what was said last.
  $effect(() => {
    if (talk && talk.lines.length > 0) untrack(() => void house.refresh());
  });

  /** Where nobody is found, the connection's end says so on the page, and makes no session. */
  async function meet(entered: ChatHouse, who: string): Promise<void> {
    await entered.meet(who);
    if (entered.find(who) === null && talk?.character === who) talk.sitDown();
  }

  async function signOut(): Promise<void> {
    failure = null;
    try {
      await me.signOut();
      router.go(to.chat());
    } catch (error) {
      failure = describe(error);
    }
  }

  function forget(past: PastTalk): void {
    doomed = {
      title: `Delete the talk with ${past.name}?`,
      text: 'Everything said in it goes, for good.',
      drop: async () => {
        await house.drop(past);
        if (past.id === wanted) router.go(to.chat());
      },
    };
  }

  function takeBack(drop: () => void): void {
    doomed = {
      title: 'Delete this line?',
      text: `Its words go for good, also from what ${name} remembers.`,
      drop: async () => drop(),
    };
  }

  function vanish(): void {
    accounts = false;
    doomed = {
      title: 'Delete your account?',
      text: 'Your talks, the characters that you made and all else that is kept of you go, for good.',
      asks: true,
      drop: async (password) => {
        await me.vanish(password);
        router.go(to.chat());
      },
    };
  }

  function retire(companion: Companion): void {
    doomed = {
      title: `Delete ${companion.name}?`,
      text: 'Nobody can talk with them any more. What was said stays with those who said it.',
      drop: () => house.retire(companion),
    };
  }
</script>

{#snippet people()}
  {#each tables as { name } (name)}<Cast world={name} />{/each}
{/snippet}

{#if !me.ready}
  {#if me.error}
    <Notice level={1} urgent title="The house is closed" text={me.error} action="Try again" onaction={() => me.load()} />
  {:else}
    <p class="soft wait" role="status">One moment …</p>
  {/if}
{:else if me.account === null}
  {#if worlds.all && tables.length === 0}
    <Notice
      level={1}
      title="Nobody is here to sit with"
      text="This server has no world in which people talk with characters."
      action="To the first page"
      onaction={() => router.go(to.house(null))}
    />
  {:else}
    <SignIn {people} />
  {/if}
{:else if house.error && !house.ready}
  <Notice level={1} urgent title="Nobody can be found" text={house.error} action="Try again" onaction={() => house.load()} />
{:else}
  <div class="chat" class:open={character !== null}>
    <Talks
      talks={house.talks}
      current={wanted}
      more={house.more}
      onmore={() => house.older()}
      onrename={(past, title) => house.rename(past, title)}
      ondelete={forget}
      onaccount={() => (accounts = true)}
      onsignout={signOut}
    />
    <div class="main">
      {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
      {#if character === null}
        {#if house.ready}
          <Gallery companions={house.companions} onmake={() => (makes = true)} ondelete={retire} />
        {:else}
          <p class="soft wait" role="status">One moment …</p>
        {/if}
      {:else if talk}
        {#key talk}
          <Room
            {talk}
            {name}
            greeting={companion?.greeting ?? ''}
            me={me.account.chosenName ?? 'You'}
            character={companion?.id ?? null}
            ondelete={takeBack}
            onsignin={() => me.forget()}
          />
        {/key}
      {/if}
    </div>
  </div>
{/if}

{#if makes}
  {#await import('../parts/you/CharacterSheet.svelte') then { default: MakeSheet }}
    <MakeSheet {house} onclose={() => (makes = false)} />
  {/await}
{/if}

{#if accounts && me.account}
  {#await import('../parts/chat/AccountSheet.svelte') then { default: AccountSheet }}
    {#if me.account}<AccountSheet account={me.account} ondelete={vanish} onclose={() => (accounts = false)} />{/if}
  {/await}
{/if}

{#if doomed}
  {#await import('../parts/Confirm.svelte') then { default: Confirm }}
    {#if doomed}<Confirm title={doomed.title} text={doomed.text} asks={doomed.asks} drop={doomed.drop} onclose={() => (doomed = null)} />{/if}
  {/await}
{/if}

<style>
  .chat {
    display: grid;
    grid-template: minmax(0, 1fr) / clamp(18rem, 24vw, 26rem) minmax(0, 1fr);
    height: var(--free);
    min-height: 26rem;
  }
  /* The text box stays in the window, however low it is. */
  .chat.open {
    min-height: 0;
  }
  .main {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 0;
  }
  .failure {
    padding: var(--s3) var(--s4);
    color: var(--velvet);
  }
  .wait {
    padding: var(--s7) clamp(var(--s3), 2vw, var(--s6));
  }
  @media (max-width: 52rem) {
    .chat {
      grid-template: auto auto / minmax(0, 1fr);
      height: auto;
    }
    .chat.open {
      grid-template: minmax(0, 1fr) / minmax(0, 1fr);
      height: var(--free);
    }
    .chat.open > :global(.talks) {
      display: none;
    }
    .chat > :global(.talks) {
      order: 2;
      border-right: 0;
      border-top: 1px solid var(--line);
    }
  }
</style>
