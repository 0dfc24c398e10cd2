<script lang="ts">
  import { mayEnter } from '../../lib/front';
  import { searchWordsOf } from '../../lib/knows/words';
  import { to } from '../../lib/route';
  import type { Company } from '../../lib/talks/company';
  import { audienceOf, type TalkLine } from '../../lib/talks/lines';
  import type { RoomTalk } from '../../lib/talks/room.svelte';
  import Names from '../Names.svelte';
  import Sheet from '../Sheet.svelte';
  import Gossip from './seats/Gossip.svelte';
  import Words from './Words.svelte';

  interface Props {
    /** Null in a talk for two. */
    table: RoomTalk | null;
    company: Company;
    line: TalkLine;
    onclose: () => void;
  }
  let { table, company, line, onclose }: Props = $props();

  const { seating } = $derived(line);
  const audience = $derived(seating && table ? audienceOf(seating, table.members) : { heard: [line.role === 'ai' ? 'You' : company.name], missed: [] });
  const mayTravel = $derived(table?.room?.joined_in === true && seating?.seat === table.room.you && !seating.isWhisper);
  const words = $derived(searchWordsOf(line.text));
</script>

<Sheet title="Who knows this?" about="Everybody knows only what they were there to hear" {onclose}>
  <blockquote class="speech" dir="auto"><Words text={line.text} isAnswer={line.role === 'ai'} /></blockquote>
  <dl>
    <dt class="soft">Said by</dt>
    <dd>{seating?.from ?? (line.role === 'ai' ? company.name : 'You')}</dd>
    <dt class="soft">Heard by</dt>
    <dd><Names names={audience.heard} /></dd>
    {#if audience.missed.length > 0}
      <dt class="soft">Not heard by</dt>
      <dd><Names names={audience.missed} /></dd>
    {/if}
    <dt class="soft">Passed on</dt>
    <dd>
      {#if mayTravel && table}
        <Gossip room={table.id} latest={table.lines.at(-1)?.order ?? 0} origin={line.id} />
      {:else}
        {seating?.isWhisper ? 'Never: it was a whisper.' : table?.room?.joined_in ? 'You can see this only for your own lines.' : 'Never: it stays in this talk.'}
      {/if}
    </dd>
  </dl>
  {#if company.world && mayEnter(company.world) && words !== ''}
    <a class="button" href={to.knows(company.world.name, words)}>Ask around in {company.world.title}</a>
  {/if}
</Sheet>

<style>
  blockquote {
    margin: 0;
    padding-left: var(--s4);
    border-left: 4px solid var(--brass-bright);
    font-size: var(--text-m);
    white-space: pre-wrap;
  }
  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s2) var(--s4);
    margin-block: var(--s5);
  }
  .button {
    white-space: normal;
  }
</style>
