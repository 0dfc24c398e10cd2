<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { noteAlike } from '../../lib/companions/marks.svelte';
  import { me } from '../../lib/me.svelte';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { ChatTalk } from '../../lib/talks/chat.svelte';
  import { type ClosedWorld, closedWorlds } from '../../lib/talks/closed.svelte';
  import { companyOf, type AnyTalk } from '../../lib/talks/company';
  import { CLOSED } from '../../lib/talks/frames';
  import { gallery } from '../../lib/talks/gallery.svelte';
  import { talkList } from '../../lib/talks/list.svelte';
  import { RoomTalk } from '../../lib/talks/room.svelte';
  import { setPageTitle } from '../../lib/title.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import { tellZone } from '../../lib/you/account';
  import Notice from '../Notice.svelte';
  import ClosedNote from './ClosedNote.svelte';
  import Room from './Room.svelte';

  interface Props {
    /**
     * Ids of the current user, of the character in a talk for two, and of the session (if there is one yet) or room.
     */
    account: string;
    character: string | null;
    id: string | null;
    /** Its world, if that is closed. */
    closed: ClosedWorld | null;
    onkeep: () => void;
  }
  let { account, character, id, closed, onkeep }: Props = $props();

  /** The list of talks is refetched once no line or option has changed for this long. */
  const SETTLE_MS = 400;

  let talk = $state.raw<AnyTalk | null>(null);

  const company = $derived(talk && companyOf(talk));
  const found = $derived(character === null ? null : gallery().find(character));
  const latest = $derived(talk?.lines.at(-1)?.id);
  /** The character is gone, but the talk can still be read. */
  const isOver = $derived(talk instanceof ChatTalk && talk.ended === CLOSED.unknown && found === null && talk.lines.length > 0);
  const isNobody = $derived(talk?.state === 'idle' && found === null);
  /** It can't go on, and it is not known yet whether that is because its world is closed. */
  const isUnexplained = $derived((isNobody || talk?.state === 'ended') && closedWorlds().all === null);
  const isReady = $derived(talk instanceof ChatTalk ? talk.isLoaded || (id === null && found !== undefined) : talk?.isLoaded);

  setPageTitle(() => [isReady ? company?.title : 'A talk']);
  onMount(() => void tellZone());

  // A new talk's URL gets its id once the server has sent it, and it stays the same talk.
  $effect(() => {
    const [who, wanted] = [character, id];
    untrack(() => {
      if (talk instanceof ChatTalk && wanted !== null && talk.character === who && talk.session === wanted) return;
      talk?.close();
      if (who !== null) gallery().renew(who);
      talk = who === null ? new RoomTalk(account, wanted ?? '') : new ChatTalk(account, who, wanted);
      talk.isReadOnly = closed !== null;
    });
  });
  $effect(() => () => untrack(() => talk)?.close());
  $effect(() => {
    const path = talk instanceof ChatTalk && talk.session !== null ? talk.path : null;
    if (path !== null) untrack(() => id === null && router.go(path, { replace: true, stay: true }));
  });
  $effect(() => {
    // Nothing is kept after signing out.
    if (talk?.account === me.account?.id) talk?.save();
  });
  $effect(() => {
    const path = talk?.moved;
    if (path) untrack(() => router.go(path + location.hash, { replace: true }));
  });
  $effect(() => {
    // Its world may just have been closed.
    if (talk?.state === 'ended') untrack(() => void worlds.refresh());
  });
  $effect(() => {
    if (latest === undefined && !talk?.details) return;
    const timer = setTimeout(() => void talkList().load(), SETTLE_MS);
    return () => clearTimeout(timer);
  });
  $effect(() => {
    if (talk instanceof RoomTalk) noteAlike(talk.members.flatMap(({ character, companion }) => (character && companion ? { character, creatureId: companion } : [])));
  });

  const toTalks = { action: 'Your talks', onaction: () => router.go(to.talks()) };
</script>

{#if talk?.ended === CLOSED.nobody}
  <Notice level={1} urgent title="You are signed out" text="Sign in again, and the talk goes on where it was." action="Sign in" onaction={() => me.forget()} />
{:else if isUnexplained}
  <p class="soft waiting" role="status">One moment …</p>
{:else if closed && !(talk instanceof ChatTalk && talk.lines.length > 0)}
  <Notice level={1} title="This talk’s world is closed" text="The talk goes on when the world is open again."><ClosedNote world={closed} /></Notice>
{:else if !closed && (isNobody || (talk?.state === 'ended' && !isOver))}
  {#if talk instanceof RoomTalk}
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
{:else if talk && company && (isReady || (talk instanceof ChatTalk && talk.state === 'lost'))}
  {#key talk}<Room {talk} {company} {closed} {onkeep} />{/key}
{:else}
  <p class="soft waiting" role="status">{talk?.state === 'lost' ? 'The server can’t be reached; trying again …' : 'One moment …'}</p>
{/if}
