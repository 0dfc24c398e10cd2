<script lang="ts">
  import { describe } from '../../lib/api/client';
  import { clock } from '../../lib/clock.svelte';
  import { fullTime, moment } from '../../lib/format';
  import { ORDER_MAX, rooms, type Member, type Room } from '../../lib/talks/rooms';
  import { audienceOf } from '../../lib/rooms/lines';
  import type { RoomTalk } from '../../lib/rooms/talk.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import HelpNote from '../talks/HelpNote.svelte';
  import Log from '../talks/Log.svelte';
  import Names from '../Names.svelte';
  import RoomLine from '../talks/Line.svelte';

  let { talk, room }: { talk: RoomTalk; room: Room } = $props();

  let log: Log | undefined = $state();

  const isScripted = $derived(worlds.all?.find(({ name }) => name === room.world)?.model === null);
  const memberAt = (seat: number): Member | undefined => room.members.find((member) => member.seat === seat);
  const namesOf = (seats: readonly number[]): string[] => room.members.filter(({ seat }) => seats.includes(seat)).map(({ name }) => name);

  export function follow(): void {
    log?.follow();
  }

  async function showEarlier(): Promise<void> {
    try {
      const lines = await rooms.linesBefore(room.id, talk.lines[0]?.order ?? ORDER_MAX);
      await log?.keepPosition(() => talk.prepend(lines));
    } catch (error) {
      talk.failure = describe(error);
    }
  }
</script>

<Log bind:this={log} draft={talk.draft}>
  {#if talk.hasEarlier}
    <li class="note"><button type="button" class="button small" onclick={showEarlier}>Earlier lines</button></li>
  {:else}
    <li class="note soft">
      No person writes the lines of those marked AI{isScripted ? '; here they are scripted, without a language model' : ''}.
      {room.joined_in ? 'They may pass on what you say aloud.' : 'Call somebody by name, and they answer.'}
    </li>
  {/if}
  {#each talk.lines as line, at (line.id)}
    {@const audience = audienceOf(line, room.members)}
    {@const help = talk.help[line.id]}
    {#if line.order > (talk.lines[at - 1]?.order ?? (talk.hasEarlier ? line.order : 0)) + 1}
      <li class="missed soft">Something was said that you didn’t hear</li>
    {/if}
    <RoomLine world={room.world} from={memberAt(line.seat) ?? { name: line.from, role: line.role }} isOwn={line.seat === room.you} to={line.to} isWhisper={line.whisper} text={line.content}>
      <time class="figure" datetime={line.timestamp} title={fullTime(line.timestamp)}>{moment(line.timestamp, clock.now)}</time>
      {#if audience}· <span class="audience">{audience.heard ? (audience.names.length > 0 ? 'Heard only by' : 'Heard by') : 'Not heard by'} <Names names={audience.names} /></span>{/if}
      {#if line.fallback}· Spoken by the stand-in for a language model{/if}
    </RoomLine>
    {#if help}<li class="help"><HelpNote text={help} /></li>{/if}
  {/each}
  {#if talk.typing}
    <RoomLine world={room.world} from={memberAt(talk.typing.seat) ?? { name: talk.typing.from, role: 'ai' }} text={talk.typing.text} stage="typing" />
  {/if}
  {#each talk.unsent as { id, content, whisper } (id)}
    <RoomLine world={room.world} from={{ name: 'You', role: 'user' }} isOwn to={namesOf(whisper ?? [])} isWhisper={whisper !== undefined} text={content} stage="waiting">
      on its way
    </RoomLine>
  {/each}
  {#if talk.trouble}<li class="trouble"><p role="status">{talk.trouble}</p></li>{/if}
</Log>

<style>
  .note,
  .help {
    justify-self: center;
  }
  .note {
    font-size: var(--text-s);
    text-align: center;
    text-wrap: balance;
  }
  .missed {
    display: flex;
    align-items: center;
    gap: var(--s3);
    font-size: var(--text-xs);
    text-align: center;
  }
  .missed::before,
  .missed::after {
    content: '';
    flex: 1;
    border-top: 1px dashed var(--line-strong);
  }
  .trouble {
    color: var(--velvet);
    font-size: var(--text-s);
  }
</style>
