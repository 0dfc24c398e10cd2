<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { noteAlike } from '../../lib/companions/marks.svelte';
  import { me } from '../../lib/me.svelte';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { closedWorlds } from '../../lib/talks/closed.svelte';
  import { companyOf } from '../../lib/talks/company';
  import { CLOSED } from '../../lib/talks/frames';
  import { gallery } from '../../lib/talks/gallery.svelte';
  import { talkList } from '../../lib/talks/list.svelte';
  import { Talk } from '../../lib/talks/talk.svelte';
  import { setPageTitle } from '../../lib/title.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import { tellZone } from '../../lib/you/account';
  import Notice from '../Notice.svelte';
  import ClosedNote from './ClosedNote.svelte';
  import Room from './Room.svelte';

  interface Props {
    /** Ids of the current user, of the character in a chat, and of the talk if it has begun. */
    account: string;
    character: string | null;
    id: string | null;
    onkeep: () => void;
  }
  let { account, character, id, onkeep }: Props = $props();

  /** The list of talks is refetched once no line or option has changed for this long. */
  const SETTLE_MS = 400;

  let talk = $state.raw<Talk | null>(null);
  /** The talk that was last shown while its world was closed. */
  let waiting: Talk | null = null;

  /** Its world, if that is closed. */
  const closed = $derived(closedWorlds().homeOf(character) ?? closedWorlds().named(talk?.room?.world_closed ? talk.room.world : undefined));
  const path = $derived(talk?.id ? talk.path : null);
  const company = $derived(talk && companyOf(talk));
  const found = $derived(character === null ? null : gallery().find(character));
  const latest = $derived(talk?.lines.at(-1)?.id);
  /** The character is gone, but the talk can still be read. */
  const isOver = $derived(talk?.isChat && talk.ended === CLOSED.unknown && found === null && talk.lines.length > 0);
  const isNobody = $derived(talk?.state === 'idle' && found === null);
  /** It can't go on, and it is not known yet whether that is because its world is closed. */
  const isUnexplained = $derived((isNobody || talk?.state === 'ended') && closedWorlds().all === null);
  const isReady = $derived(talk?.isLoaded || (id === null && found !== undefined));

  setPageTitle(() => [isReady ? company?.title : 'A talk']);
  onMount(() => void tellZone());

  function open(): void {
    talk?.close();
    if (character !== null) gallery().renew(character);
    talk = new Talk(account, character, id);
  }

  // The URL changes when a chat begins and when it becomes a table, and it stays the same talk.
  $effect(() => {
    void [character, id];
    untrack(() => (id === null || talk?.id !== id) && open());
  });
  $effect.pre(() => {
    if (talk === null || path === null) return;
    untrack(() => path !== location.pathname && router.go(path + location.hash, { replace: true, stay: talk?.isChat === true }));
  });
  $effect(() => () => untrack(() => talk)?.close());
  // The talk ends when its world is closed, and connects anew when that is opened.
  $effect(() => {
    void worlds.running;
    untrack(() => void talk?.refresh());
  });
  $effect(() => {
    if (closed !== null) waiting = talk;
    else untrack(() => waiting !== null && waiting === talk && open());
  });
  $effect(() => {
    // Nothing is kept after signing out.
    if (talk?.account === me.account?.id) talk?.save();
  });
  $effect(() => {
    // Its world may just have been closed.
    if (talk?.state === 'ended') untrack(() => void worlds.refresh());
  });
  $effect(() => {
    void latest;
    if (!talk?.room) return;
    const timer = setTimeout(() => void talkList().load(), SETTLE_MS);
    return () => clearTimeout(timer);
  });
  $effect(() => {
    if (talk?.table) noteAlike(talk.members.flatMap(({ character, companion }) => (character && companion ? { character, creatureId: companion } : [])));
  });

  const toTalks = { action: 'Your talks', onaction: () => router.go(to.talks()) };
</script>

{#if talk?.ended === CLOSED.nobody}
  <Notice level={1} urgent title="You are signed out" text="Sign in again, and the talk goes on where it was." action="Sign in" onaction={() => me.forget()} />
{:else if isUnexplained}
  <p class="soft waiting" role="status">One moment …</p>
{:else if closed && !(talk?.isChat && talk.lines.length > 0)}
  <Notice level={1} title="This talk’s world is closed" text="The talk goes on when the world is open again."><ClosedNote world={closed} /></Notice>
{:else if !closed && (isNobody || (talk?.state === 'ended' && !isOver))}
  {#if talk && !talk.isChat}
    <Notice
      level={1}
      urgent
      title="You have no seat at this table"
      text={talk.room ? 'The talk was deleted, or your seat was taken away.' : 'It was deleted, or it is somebody else’s. You need an invitation link to join.'}
      {...toTalks}
    />
  {:else if found && talk?.ended === CLOSED.forbidden && me.isGuest}
    <Notice level={1} title="{found.name} only talks with people who have an account" text="Choose a username and a password. You keep your talks." action="Make an account" onaction={onkeep} />
  {:else if found}
    <Notice
      level={1}
      urgent
      title="This talk can’t be opened"
      text="It was deleted, or it is somebody else’s. You can have one of your own with {found.name}."
      action="Sit down with {found.name}"
      onaction={() => router.go(to.chatWith(found.id))}
    />
  {:else}
    <Notice level={1} urgent title="Nobody is here" text="The character is gone, or is private to somebody else." {...toTalks} />
  {/if}
{:else if talk && company && (isReady || (talk.isChat && talk.state === 'lost'))}
  <!-- A chat's sheets close when it becomes a table. -->
  {#key talk}{#key talk.isChat}<Room {talk} {company} {closed} {onkeep} />{/key}{/key}
{:else}
  <p class="soft waiting" role="status">{talk?.state === 'lost' ? 'The server can’t be reached; trying again …' : 'One moment …'}</p>
{/if}
