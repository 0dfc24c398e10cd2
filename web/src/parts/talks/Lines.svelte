<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import { tick, untrack } from 'svelte';
  import type { Note } from '../../lib/case/case';
  import { clock } from '../../lib/clock.svelte';
  import { moment } from '../../lib/figures';
  import { fullTime } from '../../lib/format';
  import { quotaInWords } from '../../lib/model/quota';
  import { router } from '../../lib/router.svelte';
  import { type AnyTalk, type Company, idOf, isSoloStory, isUnattended } from '../../lib/talks/company';
  import { anchorOf, audienceInShort, lineOfHash, type TalkLine } from '../../lib/talks/lines';
  import { helpNotes } from '../../lib/talks/notes';
  import { asBegun } from '../../lib/talks/overtaking';
  import { RoomTalk } from '../../lib/talks/room.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import NewNote from '../case/NewNote.svelte';
  import Confirm from '../Confirm.svelte';
  import Later from '../Later.svelte';
  import CheckSaving from '../model/CheckSaving.svelte';
  import ConnectButton from '../model/ConnectButton.svelte';
  import Names from '../Names.svelte';
  import FalseAlarm from './FalseAlarm.svelte';
  import HelpNote from './HelpNote.svelte';
  import Introduction from './Introduction.svelte';
  import KnowsSheet from './KnowsSheet.svelte';
  import Line from './Line.svelte';
  import LineEditor from './LineEditor.svelte';
  import LineTools from './LineTools.svelte';
  import Log from './Log.svelte';
  import MemberFace from './MemberFace.svelte';
  import RecalledSheet from './notebook/RecalledSheet.svelte';
  import PausedNote from './PausedNote.svelte';
  import PinnedHelp from './PinnedHelp.svelte';
  import SavesSheet from './SavesSheet.svelte';
  import TalkFace from './TalkFace.svelte';
  import WithheldMark from './WithheldMark.svelte';
  import Words from './Words.svelte';

  /** `notes` are those of the player's case, in a mystery. */
  let { talk, company, notes = [] }: { talk: AnyTalk; company: Company; notes?: readonly Note[] | undefined } = $props();

  type Wanted = 'edit' | 'delete' | 'saves' | 'knows' | 'recalled' | 'prompt';

  const FACE = '2.25rem';
  const DAY_MS = 86_400_000;
  /** The states that the operator can end in *Connect a model*. */
  const FOR_THE_OPERATOR = new Set(['bad_key', 'unknown_model', 'no_credit', 'bad_request', 'out_of_budget']);
  const UNATTENDED = 'The part of the server that writes answers is not running. Your line is kept, and is answered when it is back.';
  const DELETED_EVERYWHERE =
    'The line is permanently deleted from this talk, from all its branches, and from what characters remember. Answers that reply to it or repeat its words stay on the page, but characters no longer see them. If this talk is itself a branch, the line stays in the original talk.';
  const DELETED_HERE = 'The line is permanently deleted from this talk, and the answers to it stay in the story. Branches serve as saves, so they keep the line, and characters may still remember it from there.';

  const loadPrompt = () => import('./PromptSheet.svelte');

  let log: Log | undefined = $state();
  /** The line whose tools are open, and the line that is being acted on. */
  let opened = $state<string | null>(null);
  let wanted = $state.raw<{ what: Wanted; line: TalkLine } | null>(null);

  const table = $derived(talk instanceof RoomTalk ? talk : null);
  const keepsBranches = $derived(isSoloStory(talk, company));
  const hasOtherPeople = $derived((table?.members.filter(({ role }) => role === 'user').length ?? 0) > 1);
  const editWarning = $derived(hasOtherPeople ? 'The line also changes in other people’s branches. Your own keep it as it was.' : undefined);
  const lastCleared = $derived(talk.lines.findLast(({ withheld, isDeleted }) => withheld === 'cleared' && !isDeleted)?.id);
  const isMixed = $derived((table?.members.length ?? 0) > 2);
  const people = $derived(table?.members.filter(({ role, present }) => role === 'user' && present) ?? []);
  const characters = $derived(table?.members.filter(({ role }) => role === 'ai') ?? [company]);
  const onlyCharacter = $derived(characters.length === 1 ? (characters[0]?.name ?? null) : null);
  const last = $derived(asBegun(talk.lines, talk.overtakers).findLast(({ isDeleted, role }) => !isDeleted && role !== 'narrator'));
  /** So far the table has only the lines that were said before the user joined in. */
  const isOverheard = $derived(Boolean(table?.room?.joined_in) && talk.lines.every(({ role }) => role !== 'user'));
  const helps = $derived(helpNotes(asBegun(talk.lines, talk.overtakers), (line) => line.role === 'user' && speakerOf(line) === 'own'));
  /** Only the latest alarm can be dismissed. */
  const latestAlarm = $derived(helps.pinned ? null : [...helps.below.keys()].at(-1));
  /** The server reports a problem only once, but a line keeps the mark that it was cut off. */
  const trouble = $derived(
    talk.trouble !== null ? { words: talk.quotaReturnsAt ? quotaInWords(talk.quotaReturnsAt, clock.now) : talk.trouble, state: talk.troubleState ?? '' }
    : last?.isTruncated && !talk.isBusy && talk.unsent.length === 0 ? { words: 'The answer was cut off at its length limit, or by the provider.', state: 'cut_off' }
    : null,
  );
  // The world and its cast say whether a slow answer is being written at all.
  const isSlow = $derived(trouble?.state === 'slow');
  $effect(() => {
    if (isSlow) untrack(() => void worlds.refresh());
  });
  const lacksModel = $derived(company.world?.model === null && company.world.takesModel);
  const remedy = $derived(trouble?.state === 'cut_off' ? 'continue' : 'regenerate');
  const marked = $derived(lineOfHash(router.hash));
  /** Times are reformatted when the day changes, not on every clock tick. */
  const today = $derived(new Date(clock.now).setHours(0, 0, 0, 0) + DAY_MS / 2);

  export function follow(): void {
    log?.follow();
  }

  const speakerOf = ({ role, seating }: TalkLine): 'ai' | 'own' | 'person' =>
    role === 'ai' ? 'ai' : seating === null || seating.seat === table?.room?.you ? 'own' : 'person';
  const isMarked = ({ withheld }: TalkLine): boolean => withheld !== null && withheld !== 'cleared';
  const namesAt = (seats: readonly number[] = []): string[] => seats.flatMap((seat) => table?.memberAt(seat)?.name ?? []);

  /** An answer to the only person at a table doesn't need to say whom it is for. */
  function addresseesOf({ seating }: TalkLine): readonly string[] {
    if (seating === null || seating.isWhisper) return seating?.to ?? [];
    const isForOnlyPerson = people.length === 1 && seating.to.length === 1 && seating.to[0] === people[0]?.name;
    return isMixed && !isForOnlyPerson ? seating.to : [];
  }

  /** The notes that the player has gained from this answer. */
  function notesFrom({ role, at, seating }: TalkLine): readonly Note[] {
    if (role !== 'ai') return [];
    return notes.filter((note) => note.talk === idOf(talk) && note.from === (seating?.from ?? company.name) && Date.parse(note.at) === Date.parse(at));
  }

  function formerNameOf({ seating, formerName }: TalkLine): string | null {
    if (seating === null) return formerName;
    return seating.seat === table?.you?.seat && seating.from !== table.you.name ? seating.from : null;
  }

  async function closeEditor(line: TalkLine): Promise<void> {
    wanted = null;
    await tick();
    focusTools(line);
  }

  function focusTools(line: TalkLine): void {
    document.getElementById(anchorOf(line.id))?.querySelector<HTMLElement>('.more')?.focus();
  }
</script>

{#snippet faceOf(seat: number | null | undefined, name: string, role: string)}
  {#if table?.room}
    <MemberFace world={table.room.world} who={{ role, ...table.memberAt(seat), name }} size={FACE} />
  {:else}
    <TalkFace of={company.faces} size={FACE} />
  {/if}
{/snippet}

{#snippet markOf(line: TalkLine)}
  {#if line.withheld && line.withheld !== 'cleared'}<WithheldMark {talk} {line} reason={line.withheld} character={onlyCharacter} onrestored={() => focusTools(line)} />{/if}
{/snippet}

{#snippet said(line: TalkLine)}
  {const { seating } = $derived(line)}
  {const name = $derived(seating?.from ?? company.name)}
  {const anew = $derived(talk.rewriting?.line === line.id ? talk.rewriting.text : null)}
  {const audience = $derived(seating && table && audienceInShort(seating, table.members))}
  {const isLastAnswer = $derived(line.id === last?.id && line.role === 'ai' && !isOverheard)}
  {#snippet editor()}<LineEditor of={line.id} original={line.text} warning={editWarning} onsave={(text) => talk.edit(line, text)} onclose={() => closeEditor(line)} />{/snippet}
  {#snippet withheld()}{@render markOf(line)}{/snippet}
  <Line
    id={anchorOf(line.id)}
    isMarked={marked === line.id}
    by={speakerOf(line)}
    {name}
    formerName={formerNameOf(line)}
    {isMixed}
    to={addresseesOf(line)}
    isWhisper={seating?.isWhisper}
    text={anew || line.text}
    stage={anew === '' ? 'unsent' : 'said'}
    isGrowing={anew !== null}
    editor={wanted?.what === 'edit' && wanted.line.id === line.id ? editor : undefined}
    withheld={isMarked(line) ? withheld : undefined}
  >
    {#snippet face()}{@render faceOf(seating?.seat, name, line.role)}{/snippet}
    <time class="figure" datetime={line.at} title={fullTime(line.at)}>{moment(line.at, today)}</time>
    {#if audience}<span class="audience">· {audience.words} <Names names={audience.names} /></span>{/if}
    {#if line.isFallback}<span>· Scripted, since the language model gave no answer. {name} won’t remember this line, and another answer replaces it.</span>{/if}
    {#if line.isUnmatched && !line.isFallback && anew === null}
      <span>· The script didn’t understand that.</span>
      {#if isLastAnswer && lacksModel}<ConnectButton inline />{/if}
    {/if}
    {#each notesFrom(line) as note (note.id)}<NewNote {note} />{/each}
    {#if line.hasRefusedAction && anew === null}<span>· {name} tried something that wasn’t possible, and it didn’t happen.</span>{/if}
    {#if line.hasGap && anew === null}<span>· Written without a part of the story, whose summary wasn’t ready.</span>{/if}
    {#if line.isTruncated && anew === null}<span>· Cut off</span>{/if}
    <button type="button" class={['more', { quiet: !isLastAnswer }]} aria-expanded={opened === line.id} onclick={() => (opened = opened === line.id ? null : line.id)}>
      <Ellipsis size={16} aria-hidden="true" /><span class={{ 'hidden-text': !isLastAnswer }}>More</span>
    </button>
    {#if isLastAnswer || opened === line.id}<LineTools {talk} {line} isOpen={opened === line.id} hasValues={company.world?.hasValues === true} onwant={(what) => (wanted = { what, line })} />{/if}
  </Line>
  {#snippet dismissal()}<FalseAlarm {talk} />{/snippet}
  {const help = $derived(helps.below.get(line.id))}
  {#if help}<li class="help"><HelpNote text={help} children={line.id === latestAlarm ? dismissal : undefined} /></li>{/if}
{/snippet}

<div class="with-help">
  <Log bind:this={log} {talk}>
    {#snippet beginning()}
      <Introduction {talk} {company} />
    {/snippet}
    {#snippet line(one, before)}
      {#if table && one.order > (before?.order ?? (talk.hasEarlier ? one.order : 0)) + 1}
        <li class="missed soft">Something was said that you didn’t hear</li>
      {/if}
      {#if !one.isDeleted && one.role === 'narrator'}
        <li id={anchorOf(one.id)} class="narration speech" dir="auto"><Words text={one.text} isAnswer /></li>
        {#if isMarked(one)}<li class="narration-mark">{@render markOf(one)}</li>{/if}
      {:else if !one.isDeleted}
        {@render said(one)}
      {/if}
      {#if one.id === lastCleared}
        <li class="missed soft">{onlyCharacter ?? 'A character'} has forgotten everything above</li>
      {/if}
    {/snippet}
    {#snippet typing()}
      {#if talk.typing}
        {const { seat, text } = $derived(talk.typing)}
        {const name = $derived(table?.memberAt(seat)?.name ?? company.name)}
        <Line by="ai" {name} {isMixed} {text} stage="typing" isGrowing>
          {#snippet face()}{@render faceOf(seat, name, 'ai')}{/snippet}
        </Line>
      {/if}
    {/snippet}
    {#snippet ending()}
      {#each talk.unsent as { id, content, whisper, to } (id)}
        <Line by="own" name="You" {isMixed} to={namesAt(whisper ?? to)} isWhisper={whisper !== undefined} text={content} stage="unsent">on its way</Line>
      {/each}
      {#if company.world?.paused}
        <li class="trouble calm"><PausedNote world={company.world} /></li>
      {:else if trouble}
        <li class={['trouble', { calm: trouble.state === 'slow' || trouble.state === 'cut_off' }]}>
          <p role="status">{isUnattended(talk, company) ? UNATTENDED : trouble.words}</p>
          {#if last && !talk.isBusy && talk.allows(remedy, last)}
            <button type="button" class="button small" onclick={() => talk.command({ type: remedy, line: last.id })}>{remedy === 'continue' ? 'Continue' : 'Try again'}</button>
          {:else if talk.isOnlyPlayed && last?.role === 'user' && !talk.isBusy}
            <button type="button" class="button small" onclick={() => talk.goOn()}>Try again</button>
          {/if}
          {#if FOR_THE_OPERATOR.has(trouble.state)}<ConnectButton hasModel />{/if}
          {#if talk.trouble !== null && talk.quotaReturnsAt && worlds.isOperator}<CheckSaving />{/if}
        </li>
      {/if}
    {/snippet}
  </Log>
  <PinnedHelp {talk} help={helps.pinned} />
</div>

{#if wanted?.what === 'delete'}
  {const { id } = $derived(wanted.line)}
  <Confirm
    title="Delete this line?"
    text={keepsBranches ? DELETED_HERE : DELETED_EVERYWHERE}
    drop={async () => talk.command({ type: 'delete', line: id, ...(keepsBranches && { keep_branches: true }) })}
    onclose={() => (wanted = null)}
  />
{:else if wanted?.what === 'saves' && company.world}
  <SavesSheet world={company.world.name} name={company.name} onclose={() => (wanted = null)} />
{:else if wanted?.what === 'recalled'}
  <RecalledSheet {talk} line={wanted.line.id} name={wanted.line.seating?.from ?? company.name} onclose={() => (wanted = null)} />
{:else if wanted?.what === 'prompt'}
  <Later load={loadPrompt} props={{ talk, line: wanted.line.id, onclose: () => (wanted = null) }} as="sheet" />
{:else if wanted?.what === 'knows'}
  <KnowsSheet {table} {company} line={wanted.line} onclose={() => (wanted = null)} />
{/if}

<style>
  .with-help {
    display: grid;
    grid-row: 2;
    grid-template: minmax(0, 1fr) fit-content(65%) / minmax(0, 1fr);
  }
  .more {
    position: relative;
    display: flex;
    align-items: center;
    gap: var(--s1);
    min-height: 1.75rem;
    padding-inline: var(--s2);
    border-radius: var(--round-s);
  }
  .more:hover,
  .more[aria-expanded='true'] {
    background: color-mix(in srgb, var(--ink) 8%, transparent);
    color: var(--ink);
  }
  /* Without a touch screen, a line shows its menu when it is pointed at. The last answer always does. */
  @media not (any-pointer: coarse) {
    :global(.line:not(:hover, :focus-within)) .quiet[aria-expanded='false'] {
      opacity: 0;
    }
  }
  .help,
  .narration-mark {
    justify-self: center;
  }
  .narration {
    justify-self: center;
    max-width: 34rem;
    font-size: var(--text-m);
    font-style: italic;
    text-align: center;
    overflow-wrap: anywhere;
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
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
    color: var(--velvet);
    font-size: var(--text-s);
  }
  .calm {
    color: var(--ink-soft);
  }
</style>
