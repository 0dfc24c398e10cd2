<script lang="ts">
  import { type Component, untrack } from 'svelte';
  import type { Character, Message, World } from '../../lib/api/client';
  import { casts } from '../../lib/casts.svelte';
  import { names } from '../../lib/format';
  import { events } from '../../lib/live/events.svelte';
  import { LiveWorld } from '../../lib/world/world.svelte';
  import TalkButton from '../character/TalkButton.svelte';
  import Later from '../Later.svelte';
  import Column from '../reading/Column.svelte';
  import ConversationPassage from '../reading/ConversationPassage.svelte';
  import JoinIn from '../talks/JoinIn.svelte';
  import ReadAloud from '../voice/ReadAloud.svelte';
  import StageAndColumn from './StageAndColumn.svelte';
  import TalkingNow from './TalkingNow.svelte';

  /** A world whose characters talk among themselves. It is recreated when the world changes. */
  let { world }: { world: World } = $props();

  type Stage = () => Promise<{ default: Component<{ world: World; live: LiveWorld; cast: readonly Character[] }> }>;
  const table: Stage = () => import('../table/TableStage.svelte');
  const STAGES: Partial<Record<World['stage'], Stage>> = {
    street: () => import('../street/StreetStage.svelte'),
    wall: () => import('../wall/WallStage.svelte'),
  };
  const quarrels = () => import('./Quarrels.svelte');
  const startSheet = () => import('./StartSheet.svelte');
  const packetSheet = () => import('../conversations/PacketSheet.svelte');

  const live = untrack(() => new LiveWorld(world.name, world.stage === 'table'));
  let isStarting = $state(false);
  let inspected = $state.raw<Message | null>(null);

  // Text comes first: the stage and its cast load once there is something to read, or it is clear that there is
  // nothing.
  const cast = $derived((live.ready ? casts.of(world.name) : undefined) ?? []);
  /** Join in leads to the most recently shown conversation, but never to a whispered one. */
  const latest = $derived(live.reader.passages.findLast(({ lines }) => lines[0]?.conversationKind !== 'side'));
  /** The only character of a world that has no others. */
  const lone = $derived(cast.length === 1 && world.rooms && !world.mechanics.includes('bots') ? cast[0] : undefined);
  const silence = $derived.by(() => {
    if (!live.ready) return live.error ? `${live.error} The page tries again by itself.` : 'Listening …';
    if (lone) return `${lone.name} is alone here, and waits for somebody to talk with.`;
    if (!live.reader.isIdle) return null;
    if (live.active.length > 0) return 'They are thinking …';
    return live.reader.passages.length > 0 ? 'They have finished.' : 'Nobody is talking. Start a conversation, and read it here.';
  });

  $effect(() => () => live.leave());
  $effect(() => {
    if (events.gaps > 0 && live.ready) untrack(() => void live.load());
  });
</script>

<StageAndColumn>
  {#snippet stage()}
    {#if live.ready}<Later load={STAGES[world.stage] ?? table} props={{ world, live, cast }} />{/if}
    {#if live.ready && world.mechanics.includes('grudges')}<Later as="sheet" load={quarrels} props={{ live }} />{/if}
  {/snippet}
  {#snippet column()}
    <Column {world} reader={live.reader} {silence}>
      {#snippet head()}<TalkingNow {world} {live} />{/snippet}
      {#snippet passage(one)}
        <ConversationPassage world={world.name} passage={one} conversation={live.conversation(one.thread)} onmessage={(message) => (inspected = message)} />
      {/snippet}
      {#snippet actions()}
        {#if lone}
          <TalkButton {world} slug={lone.slug} name={lone.name} />
        {:else}
          <button type="button" class={['button', { primary: !world.rooms }]} onclick={() => (isStarting = true)}>Start a conversation</button>
        {/if}
        {#if latest}
          {const who = $derived(live.conversation(latest.thread)?.participants ?? latest.lines.slice(0, 1).flatMap((line) => [line.from, ...line.to]))}
          <JoinIn world={world.name} target={{ conversation: latest.thread, through: Math.max(...latest.lines.map(({ order }) => order)) }} where="with {names(who)}" look="primary" />
        {/if}
      {/snippet}
    </Column>
  {/snippet}
</StageAndColumn>

{#if live.ready}<ReadAloud source={live.reader} />{/if}
{#if isStarting}
  <Later as="sheet" load={startSheet} props={{ world, cast, onstarted: (id: string) => void live.listenTo(id), onclose: () => (isStarting = false) }} />
{/if}
{#if inspected}
  <Later as="sheet" load={packetSheet} props={{ message: inspected, world: world.name, onclose: () => (inspected = null) }} />
{/if}
