<script lang="ts">
  import DoorOpen from '@lucide/svelte/icons/door-open';
  import Ear from '@lucide/svelte/icons/ear';
  import Save from '@lucide/svelte/icons/save';
  import Users from '@lucide/svelte/icons/users';
  import { untrack } from 'svelte';
  import { MediaQuery } from 'svelte/reactivity';
  import { Answer } from '../../lib/api/answer.svelte';
  import type { Character } from '../../lib/api/client';
  import { readCase } from '../../lib/case/case';
  import { casts } from '../../lib/casts.svelte';
  import { names } from '../../lib/format';
  import { me } from '../../lib/me.svelte';
  import { router } from '../../lib/router.svelte';
  import { Acquaintance } from '../../lib/talks/acquaintance.svelte';
  import type { ClosedWorld } from '../../lib/talks/closed.svelte';
  import { type AnyTalk, type Company, idOf, charactersOf } from '../../lib/talks/company';
  import { RoomTalk } from '../../lib/talks/room.svelte';
  import { invitationLinks } from '../../lib/talks/rooms';
  import { voicedInTalk } from '../../lib/voice/assigned.svelte';
  import CasePanel from '../case/CasePanel.svelte';
  import Questions from '../case/Questions.svelte';
  import TypedAccusation from '../case/TypedAccusation.svelte';
  import Sheet from '../Sheet.svelte';
  import VoiceButton from '../shell/VoiceButton.svelte';
  import ReadAloud from '../voice/ReadAloud.svelte';
  import CheckInNote from './CheckInNote.svelte';
  import ClosedNote from './ClosedNote.svelte';
  import Composer from './Composer.svelte';
  import GuestName from './GuestName.svelte';
  import GuestNote from './GuestNote.svelte';
  import Lines from './Lines.svelte';
  import PersonaButton from './PersonaButton.svelte';
  import PlayerValues from './PlayerValues.svelte';
  import RoomHead from './RoomHead.svelte';
  import SavesSheet from './SavesSheet.svelte';
  import SeatsPanel from './seats/SeatsPanel.svelte';
  import TableState from './seats/TableState.svelte';
  import WhoAnswers from './seats/WhoAnswers.svelte';
  import TalkTools from './TalkTools.svelte';
  import Topics from './Topics.svelte';
  import WhoJoins from './WhoJoins.svelte';

  interface Props {
    talk: AnyTalk;
    company: Company;
    /** Its world, if that is closed. */
    closed: ClosedWorld | null;
    /** A guest wants an account. */
    onkeep: () => void;
  }
  let { talk, company, closed, onkeep }: Props = $props();

  const isWide = new MediaQuery('(min-width: 80rem)');
  let lines: Lines | undefined = $state();
  /** If the user has just created an invitation link, open the sheet that shows it. */
  let showsSeats = $state(untrack(() => talk instanceof RoomTalk && talk.wasChat && invitationLinks.has(talk.id)));
  let hasSpoken = $state(false);
  let showsMenu = $state(false);
  let showsNotes = $state(false);
  let showsSaves = $state(false);
  /** The slug of the suspect at a table whom questions and notes are put to; empty for everybody. */
  let addressee = $state('');

  /** In a mystery, the notebook takes the space beside the talk. */
  const caseWorld = $derived(company.world?.mystery ? company.world : null);
  const table = $derived(talk instanceof RoomTalk ? talk : null);
  const characterId = $derived(company.character?.id ?? null);
  const talkId = $derived(idOf(talk));
  const acquaintance = $derived(characterId === null ? null : new Acquaintance(characterId, talkId === null ? {} : { talk: talkId }));
  const listeners = $derived(table?.members.filter((one) => one.role === 'user' && one.present && one !== table.you).map(({ name }) => name) ?? []);
  const whisperedTo = $derived(table?.members.filter(({ seat }) => talk.whisper?.includes(seat)) ?? []);
  const label = $derived.by(() => {
    if (talk.whisper === null) return table?.isAway ? 'Say something, and you are back' : `Say something to ${table?.memberAt(table.answerer)?.name ?? company.name}`;
    return whisperedTo.length === 0 ? 'Choose whom to whisper to' : `Whisper to ${names(whisperedTo.map(({ name }) => name))}`;
  });
  const isHeld = $derived((talk.whisper !== null && whisperedTo.length === 0) || me.account?.guest?.linesLeft === 0);

  const found = new Answer(
    () => {
      void talk.lines;
      return caseWorld && readCase(caseWorld, idOf(talk));
    },
    { keeps: true },
  );
  const suspects = $derived.by(() => {
    const cast = (caseWorld && casts.of(caseWorld.name)) ?? [];
    return cast.filter(({ slug, name }) => (table ? table.members.some(({ character }) => character === slug) : name === company.name));
  });

  $effect.pre(() => {
    talk.isOnlyPlayed = company.world?.playersOnlyPlay === true;
  });
  $effect(() => {
    voicedInTalk.all = charactersOf(talk, company).map(({ name, character }) => ({ name, key: character?.own ? character.id : name }));
    return () => (voicedInTalk.all = []);
  });
  $effect(() => {
    if (talk.branch !== null) router.go(talk.branch);
  });

  function say(text: string, seat?: number): void {
    // Don't whisper to anyone who has since lost their seat.
    if (talk.whisper !== null) talk.whisper = whisperedTo.map(({ seat }) => seat);
    if (text === '') talk.goOn();
    else talk.say(text, seat);
    // Whoever was chosen goes on by themselves, until a line turns to somebody else.
    if (table) table.answerer = null;
    hasSpoken = true;
    lines?.follow();
  }

  function whisper(): void {
    talk.whisper ??= [];
    showsMenu = false;
  }

  function stepAway(): void {
    table?.setPresent(false);
    showsMenu = false;
  }

  /** A typed line goes to the suspect who is chosen at a table, too. */
  function sayTyped(text: string): void {
    if (text !== '' && addressee !== '' && talk.whisper === null) put(text);
    else say(text);
  }

  /** Sends a question or a note unchanged. At a table, it comes after the names of those whom it is put to. */
  function put(words: string, to: readonly Character[] = suspects.filter(({ slug }) => addressee === '' || slug === addressee)): void {
    showsNotes = false;
    const isForAll = to.length === 0 || (to.length > 1 && to.length === suspects.length);
    const address = isForAll ? 'Everybody' : to.map(({ name }) => name).join(', ');
    say(table ? `${address}: ${words}` : words);
  }
</script>

<div class={['room', { seated: caseWorld && isWide.current }]}>
  <section class="talk" aria-labelledby="talk-title">
    <RoomHead {talk} {company}>
      {#if caseWorld && !isWide.current}
        <button type="button" class="button small" onclick={() => (showsNotes = true)}>Notes {#if found.value}<b class="figure">{found.value.facts.length}</b>{/if}</button>
      {/if}
      <!-- Beside the notes of a case, a second notebook would only confuse. -->
      <TalkTools {talk} {company} acquaintance={caseWorld ? null : acquaintance} />
    </RoomHead>
    <Lines bind:this={lines} {talk} {company} notes={found.value?.facts} />
    <ReadAloud source={talk} name={company.name} />
    {#if closed}
      <div class="over"><ClosedNote world={closed} /></div>
    {:else if talk.state === 'ended'}
      <p class="over" role="status">This character is gone. You can read the talk, but not continue it.</p>
    {:else}
      <Composer {talk} {label} {isHeld} bind:showsMenu onsay={sayTyped}>
        {#if company.world?.hasValues}<PlayerValues {talk} world={company.world.name} />{/if}
        {#if caseWorld}<TypedAccusation world={caseWorld} {talk} found={found.value} />{/if}
        {#if caseWorld && !isHeld && !showsMenu}<Questions world={caseWorld} found={found.value} {suspects} bind:addressee onask={put} />{/if}
        {#if !caseWorld && !isHeld && !showsMenu}<Topics {talk} onask={say} />{/if}
        {#if table?.wasChat && !hasSpoken}<p class="soft listeners" role="status">This is a table for several now. Whoever joins knows nothing of what was said before, unless you share the story.</p>{/if}
        {#if table}<p class={['soft listeners', { 'hidden-text': listeners.length === 0 }]} role="status">{listeners.length > 0 ? `People here with you: ${names(listeners)}` : ''}</p>{/if}
        {#if acquaintance && !me.isGuest && !caseWorld}<CheckInNote name={company.name} {acquaintance} />{/if}
        {#if table}<TableState talk={table} />{/if}
        {#if me.isGuest}<GuestNote {talk} {onkeep} isAsked={showsMenu} />{/if}
        <!-- In a mystery, the suspect is chosen beside the questions. -->
        {#if table && !caseWorld && !isHeld}<WhoAnswers talk={table} />{/if}
        {#snippet menu()}
          <div class="buttons">
            {#if table && !talk.isOnlyPlayed}
              <button type="button" class="button small" onclick={() => (showsSeats = true)}><Users size={16} aria-hidden="true" /> Seats and invitation</button>
            {/if}
            <!-- With only one other member, there is nobody to keep anything from. -->
            {#if table && table.members.length > 2}
              <button type="button" class="button small" onclick={whisper}><Ear size={16} aria-hidden="true" /> Whisper</button>
              {#if !talk.isOnlyPlayed}
                <button type="button" class="button small" title="You keep your seat, and can return" disabled={talk.state !== 'live' || table.isAway} onclick={stepAway}><DoorOpen size={16} aria-hidden="true" /> Leave the table</button>
              {/if}
            {/if}
            {#if company.world?.hasValues && !talk.isOnlyPlayed}
              <button type="button" class="button small" onclick={() => (showsSaves = true)}><Save size={16} aria-hidden="true" /> Save or load</button>
            {/if}
            {#if !talk.isOnlyPlayed}<PersonaButton {talk} />{/if}
            <VoiceButton hasWords />
          </div>
          {#if me.isGuest && !me.account?.chosenName}<GuestName {talk} />{/if}
          {#if table && !table.isOwner && !me.isGuest && !talk.isOnlyPlayed}<WhoJoins talk={table} />{/if}
        {/snippet}
      </Composer>
    {/if}
  </section>
  {#if caseWorld && isWide.current}
    <aside aria-label="Your notebook"><CasePanel world={caseWorld} {found} onconfront={isHeld ? undefined : put} /></aside>
  {:else if caseWorld && showsNotes}
    <Sheet title="The case" about={caseWorld.title} onclose={() => (showsNotes = false)}>
      <CasePanel world={caseWorld} {found} onconfront={isHeld ? undefined : put} />
    </Sheet>
  {/if}
  {#if company.world && showsSaves}<SavesSheet world={company.world.name} name={company.name} onclose={() => (showsSaves = false)} />{/if}
  {#if table?.room && showsSeats}
    <Sheet title="Seats and invitation" about="Who is at this table, and who may join it" onclose={() => (showsSeats = false)}>
      <SeatsPanel talk={table} room={table.room} />
    </Sheet>
  {/if}
</div>

<style>
  .room {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 0;
  }
  .seated {
    grid-template-columns: minmax(0, 1fr) clamp(18rem, 21vw, 26rem);
  }
  .talk {
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
  }
  .over {
    grid-row: 3;
    padding: var(--s3) var(--gutter);
    border-top: 1px solid var(--line);
    background: var(--wall-high);
  }
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  .listeners {
    font-size: var(--text-s);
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
</style>
