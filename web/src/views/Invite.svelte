<script lang="ts">
  import { untrack } from 'svelte';
  import { Answer } from '../lib/api/answer.svelte';
  import { isPassing, Refusal } from '../lib/api/client';
  import { describeError } from '../lib/api/plain';
  import { names } from '../lib/format';
  import { me } from '../lib/me.svelte';
  import { rooms } from '../lib/talks/rooms';
  import { to } from '../lib/route';
  import { worlds } from '../lib/worlds.svelte';
  import { router } from '../lib/router.svelte';
  import SignIn from '../parts/you/SignIn.svelte';
  import WhoIsHere from '../parts/you/WhoIsHere.svelte';
  import Notice from '../parts/Notice.svelte';

  const code = $derived(router.route.view === 'invite' ? router.route.code : null);
  const hasGuests = $derived(worlds.all?.some(({ guests, rooms }) => guests && rooms) ?? false);
  let failure = $state.raw<unknown>(null);

  const preview = new Answer(() => (code === null ? null : rooms.preview(code)));
  const lead = $derived.by(() => {
    if (preview.value === null) return 'A seat is kept for you at a table of people and AI characters.';
    const { host, characters } = preview.value;
    if (characters.length === 0) return `${host} keeps a seat for you.`;
    return `${host} keeps a seat for you at a table with the AI ${characters.length === 1 ? 'character' : 'characters'} ${names(characters)}.`;
  });

  document.title = 'An invitation · Parlor';

  $effect(() => {
    if (code !== null && me.visitor !== 'stranger') untrack(() => void takeSeat());
  });

  async function takeSeat(): Promise<void> {
    const path = location.pathname;
    failure = null;
    try {
      const room = await rooms.join(code ?? '');
      // Keep the code out of the browser's history.
      if (location.pathname === path) router.go(to.room(room.id), { replace: true });
    } catch (error) {
      failure = error;
    }
  }

  const toTalks = (): void => router.go(to.talks());
</script>

<WhoIsHere>
  {#if (me.account === null && !preview.isMissing) || (failure instanceof Refusal && failure.code === 'account_required')}
    <SignIn
      title="You are invited"
      {lead}
      note="Others at the table see the name that you give, never your username."
      asksName
      asGuest={hasGuests && me.account === null ? 'Take the seat as a guest' : undefined}
    />
  {:else if failure === null && me.account !== null}
    <Notice level={1} title="Taking your seat" text="One moment …" />
  {:else if me.account === null || (failure instanceof Refusal && failure.code === 'unknown_invitation')}
    <Notice
      level={1}
      urgent
      title="This invitation is no longer valid"
      text="It was revoked or replaced, or the link is not complete. Ask whoever sent it for a new one, or begin a talk of your own."
      action="Your talks"
      onaction={toTalks}
    />
  {:else if isPassing(failure)}
    <Notice level={1} urgent title="You have no seat yet" text={describeError(failure)} action="Try again" onaction={takeSeat} />
  {:else}
    <Notice level={1} urgent title="There is no seat for you" text={describeError(failure)} action="Your talks" onaction={toTalks} />
  {/if}
</WhoIsHere>
