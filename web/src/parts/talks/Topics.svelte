<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import { ask, client } from '../../lib/api/client';
  import { type AnyTalk, idOf } from '../../lib/talks/company';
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

  /** At a table: the character who was chosen to answer, or else the one who last spoke to the user, or else the first. */
  const member = $derived.by(() => {
    if (!table) return null;
    const latest = table.lines.findLast(({ role, seating }) => role === 'ai' && seating?.to.includes(table.you?.name ?? ''));
    const chosen = table.memberAt(table.answerer);
    const candidates = chosen ? [chosen] : [table.memberAt(latest?.seating?.seat), ...table.members];
    return candidates.find((one) => one && linesOf(one.character).length > 0) ?? null;
  });
  const lines = $derived(table ? linesOf(member?.character) : (offered.value?.topics[0]?.lines ?? []));
  /** The offers are still those from before the latest line. */
  const isWaiting = $derived(talk.unsent.length > 0 || offered.value?.asked !== talk.lines.findLast(({ role }) => role === 'user')?.id);

  function linesOf(slug: string | null | undefined): string[] {
    return offered.value?.topics.find(({ character }) => character === slug)?.lines ?? [];
  }
</script>

{#if lines.length > 0 && talk.whisper === null}
  <OfferedLines {lines} {isWaiting} isOptional onask={(line) => onask(line, member?.seat)}>
    {#snippet before()}{#if member}<span class="soft">Ask {member.name}:</span>{/if}{/snippet}
  </OfferedLines>
{/if}
