<script lang="ts">
  import { heading } from '../lib/heading';
  import { feed } from '../lib/live/feed.svelte';
  import { joinTargetOf } from '../lib/talks/begin';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import SignInFirst from '../parts/you/SignInFirst.svelte';
  import Notice from '../parts/Notice.svelte';
  import Joining from '../parts/talks/Joining.svelte';
  import NewRoom from '../parts/talks/seats/NewTable.svelte';
  import RoomList from '../parts/rooms/RoomList.svelte';

  const LEAD = 'Bring characters to one table, and invite people by a link. Everybody knows only what they were there to hear.';

  const target = $derived(joinTargetOf(router.query));
  const withRooms = $derived(worlds.all?.filter(({ rooms }) => rooms) ?? null);

  document.title = 'Rooms · Parlor';
  feed.leave();
</script>

{#if withRooms?.length === 0}
  <Notice level={1} title="There are no rooms here" text="No world of this server has rooms." action="To the first page" onaction={() => router.go(to.house(null))} />
{:else if target}
  <SignInFirst title="Join in" lead="Sign in, and you have a chair at their table. They hear you by name, and may talk about you later.">
    <Joining {target} />
  </SignInFirst>
{:else}
  <SignInFirst title="Rooms" lead={LEAD}>
    <div class="page">
      <div class="head">
        <h1 use:heading>Rooms</h1>
        <p class="soft">{LEAD}</p>
      </div>
      <RoomList />
      {#if withRooms}<NewRoom worlds={withRooms} />{/if}
    </div>
  </SignInFirst>
{/if}

<style>
  .page {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    align-items: start;
    gap: var(--s5) var(--s6);
    max-width: 72rem;
    margin-inline: auto;
    padding: var(--s5) clamp(var(--s3), 2vw, var(--s6)) var(--s6);
  }
  .head {
    grid-column: 1 / -1;
  }
  h1 {
    font-size: var(--text-xxl);
    font-weight: 400;
    letter-spacing: -0.015em;
  }
  @media (max-width: 52rem) {
    .page {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
