<script lang="ts">
  import ArrowLeft from '@lucide/svelte/icons/arrow-left';
  import Users from '@lucide/svelte/icons/users';
  import { MediaQuery } from 'svelte/reactivity';
  import { names } from '../../lib/format';
  import { heading } from '../../lib/heading';
  import type { Room } from '../../lib/talks/rooms';
  import type { RoomTalk } from '../../lib/rooms/talk.svelte';
  import { to } from '../../lib/route';
  import Sheet from '../Sheet.svelte';
  import RoomComposer from './RoomComposer.svelte';
  import RoomLog from './RoomLog.svelte';
  import RoomPanel from '../talks/seats/SeatsPanel.svelte';

  let { talk, room }: { talk: RoomTalk; room: Room } = $props();

  const isWide = new MediaQuery('(min-width: 56rem)');
  let log: RoomLog | undefined = $state();
  let showsPanel = $state(false);

  const company = $derived(room.members.filter(({ seat, present }) => present && seat !== room.you).map(({ name }) => name));
  const doing = $derived.by(() => {
    if (talk.state === 'connecting') return 'Coming to the table';
    if (talk.state === 'lost') return 'The room can’t be heard just now; trying again';
    if (talk.isAway) return 'You are away from the table';
    return company.length === 0 ? 'You are alone at the table' : `At the table with ${names(company)}`;
  });
</script>

<div class="room" class:wide={isWide.current}>
  <section class="talk" aria-labelledby="room-title">
    <div class="head">
      <a class="icon-button" href={to.rooms()} aria-label="Back to your rooms" title="Back to your rooms"><ArrowLeft size={20} aria-hidden="true" /></a>
      <div class="titles">
        <h1 id="room-title" use:heading title={room.title}><bdi>{room.title}</bdi></h1>
        <p class="soft state {talk.state}" role="status">{doing}</p>
      </div>
      {#if !isWide.current}
        <button type="button" class="button small" aria-label="Seats and invitation" onclick={() => (showsPanel = true)}><Users size={16} aria-hidden="true" /> Seats</button>
      {/if}
    </div>
    <RoomLog bind:this={log} {talk} {room} />
    <RoomComposer {talk} onsay={() => log?.follow()} />
  </section>
  {#if isWide.current}
    <aside aria-label="Seats and invitation"><RoomPanel {talk} {room} level={2} /></aside>
  {:else if showsPanel}
    <Sheet title="Seats and invitation" about="Only those at the table hear what is said" onclose={() => (showsPanel = false)}>
      <RoomPanel {talk} {room} level={3} />
    </Sheet>
  {/if}
</div>

<style>
  .room {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    height: var(--free);
  }
  .wide {
    grid-template-columns: minmax(0, 1fr) clamp(20rem, 27vw, 28rem);
  }
  .talk {
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
  }
  .head {
    display: flex;
    align-items: center;
    gap: var(--s2);
    padding: var(--s2) clamp(var(--s3), 2vw, var(--s5));
    border-bottom: 1px solid var(--line);
    background: var(--wall-high);
  }
  .titles {
    flex: 1;
    min-width: 0;
  }
  h1,
  .state:not(.lost) {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  h1 {
    font-size: var(--text-l);
    line-height: 1.3;
  }
  .state {
    font-size: var(--text-s);
  }
  .state.lost {
    color: var(--velvet);
  }
  aside {
    position: relative;
    overflow-y: auto;
    padding: var(--s4);
    background: var(--panel);
    border-left: 1px solid var(--line);
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
  }
  /* Over an on-screen keyboard the words come first. */
  @media (height <= 20rem) {
    .head {
      display: none;
    }
  }
</style>
