<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import { ask, client } from '../../lib/api/client';
  import { type AnyTalk, idOf } from '../../lib/talks/company';
  import { offersAt } from '../../lib/talks/offers';
  import { RoomTalk } from '../../lib/talks/room.svelte';
  import OfferedLines from './OfferedLines.svelte';

  /** The questions that the server offers. At a table, `seat` is that of the character whom they are for. */
  let { talk, onask }: { talk: AnyTalk; onask: (line: string, seat?: number) => void } = $props();

  const table = $derived(talk instanceof RoomTalk ? talk : null);

  const offered = new Answer(
    () => {
      const { lines } = talk;
      const id = idOf(talk);
      const query = talk instanceof RoomTalk ? { talk: talk.id } : id === null ? { character: talk.character } : { talk: id };
      const asked = lines.findLast(({ role }) => role === 'user')?.id;
      return ask(client.GET('/me/topics', { params: { query } })).then(({ topics }) => ({ topics, asked }));
    },
    { keeps: true },
  );

  const topics = $derived(offered.value?.topics ?? []);
  const offers = $derived(table ? offersAt(table.answerer === null ? table.members : table.members.filter(({ seat }) => seat === table.answerer), topics) : []);
  const lines = $derived(table ? offers.map(({ line }) => line) : (topics[0]?.lines ?? []));
  const names = $derived(table && table.members.length > 2 ? offers.map(({ member }) => member.name) : []);
  /** The offers are still those from before the latest line. */
  const isWaiting = $derived(talk.unsent.length > 0 || offered.value?.asked !== talk.lines.findLast(({ role }) => role === 'user')?.id);
</script>

{#if lines.length > 0 && talk.whisper === null}
  <OfferedLines {lines} {names} {isWaiting} isOptional onask={(line, index) => onask(line, offers[index]?.member.seat)} />
{/if}
