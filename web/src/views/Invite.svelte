<script lang="ts">
  import { untrack } from 'svelte';
  import { describe, isPassing, Refusal } from '../lib/api/client';
  import { me } from '../lib/me.svelte';
  import { rooms } from '../lib/talks/rooms';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import SignInFirst from '../parts/you/SignInFirst.svelte';
  import Notice from '../parts/Notice.svelte';

  const code = $derived(router.route.view === 'invite' ? router.route.code : null);
  const account = $derived(me.account?.id ?? null);
  let failure = $state.raw<unknown>(null);

  document.title = 'An invitation · Parlor';

  $effect(() => {
    if (code !== null && account !== null) untrack(() => void takeSeat());
  });

  async function takeSeat(): Promise<void> {
    const path = location.pathname;
    failure = null;
    try {
      const room = await rooms.join(code ?? '');
      // The code does not stay in the history.
      if (location.pathname === path) router.go(to.room(room.id), { replace: true });
    } catch (error) {
      failure = error;
    }
  }

  const toRooms = (): void => router.go(to.rooms());
</script>

<SignInFirst title="You are invited" lead="Somebody keeps a seat for you in a room of people and AI characters. Sign in, or sign up, to take it.">
  {#if failure === null}
    <Notice level={1} title="Taking your seat" text="One moment …" />
  {:else if failure instanceof Refusal && failure.code === 'unknown_invitation'}
    <Notice
      level={1}
      urgent
      title="This invitation is no longer good"
      text="It was revoked or replaced, or the link is not complete. Ask whoever sent it for a new one, or make a room of your own."
      action="Your rooms"
      onaction={toRooms}
    />
  {:else if isPassing(failure)}
    <Notice level={1} urgent title="You have no seat yet" text={describe(failure)} action="Try again" onaction={takeSeat} />
  {:else}
    <Notice level={1} urgent title="There is no seat for you" text={describe(failure)} action="Your rooms" onaction={toRooms} />
  {/if}
</SignInFirst>
