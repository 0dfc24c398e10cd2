<script lang="ts">
  import { untrack } from 'svelte';
  import { CLOSED } from '../lib/chat/frames';
  import { feed } from '../lib/live/feed.svelte';
  import { me } from '../lib/me.svelte';
  import { RoomTalk } from '../lib/rooms/talk.svelte';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import SignInFirst from '../parts/you/SignInFirst.svelte';
  import Notice from '../parts/Notice.svelte';
  import RoomTable from '../parts/rooms/RoomTable.svelte';

  const id = $derived(router.route.view === 'room' ? router.route.id : null);
  const account = $derived(me.ready ? (me.account?.id ?? null) : null);
  let talk = $state.raw<RoomTalk | null>(null);
  const title = $derived(talk?.room?.title ?? 'A room');

  feed.leave();

  $effect(() => {
    if (id === null || account === null) return;
    const entered = untrack(() => new RoomTalk(id, account));
    talk = entered;
    return () => {
      entered.close();
      talk = null;
    };
  });
  $effect(() => {
    // Nothing is kept of who has signed out.
    if (talk?.account === account) talk?.save();
  });
  $effect(() => {
    document.title = `${title} · Parlor`;
  });
</script>

<SignInFirst title="A room" lead="Sign in to go to your seat. If you have none here yet, ask for the room’s invitation link.">
  {#if talk?.ended === CLOSED.nobody}
    <Notice level={1} urgent title="You are signed out" text="Sign in again, and your seat is where it was." action="Sign in" onaction={() => me.forget()} />
  {:else if talk?.state === 'ended'}
    <Notice
      level={1}
      urgent
      title="You have no seat in this room"
      text={talk.room ? 'The room was deleted, or your seat was taken away.' : 'It was deleted, or it is somebody else’s. It takes an invitation link to get in.'}
      action="Your rooms"
      onaction={() => router.go(to.rooms())}
    />
  {:else if talk?.room}
    {#key talk}<RoomTable {talk} room={talk.room} />{/key}
  {:else}
    <p class="soft wait" role="status">{talk?.state === 'lost' ? 'The server can’t be reached; trying again …' : 'One moment …'}</p>
  {/if}
</SignInFirst>

<style>
  .wait {
    padding: var(--s7) clamp(var(--s3), 2vw, var(--s6));
  }
</style>
