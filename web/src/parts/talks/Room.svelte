<script lang="ts">
  import ArrowLeft from '@lucide/svelte/icons/arrow-left';
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import NotebookPen from '@lucide/svelte/icons/notebook-pen';
  import { describe } from '../../lib/api/client';
  import { Acquaintance } from '../../lib/talks/acquaintance.svelte';
  import { timeOfDay, fullTime } from '../../lib/format';
  import { heading } from '../../lib/heading';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { CLOSED } from '../../lib/chat/frames';
  import type { ChatTalk } from '../../lib/chat/talk.svelte';
  import Face from '../Face.svelte';
  import Composer from './Composer.svelte';
  import HelpNote from './HelpNote.svelte';
  import LineEditor from './LineEditor.svelte';
  import LineTools from './LineTools.svelte';
  import Log from './Log.svelte';
  import TypingDots from './TypingDots.svelte';
  import Words from './Words.svelte';
  import Notice from '../Notice.svelte';

  interface Props {
    talk: ChatTalk;
    /** The character's name. */
    name: string;
    /** What they say to whoever sits down, before anything was said. */
    greeting: string;
    /** The person's own name. */
    me: string;
    /** The id of the character where one can talk with them, whatever became of this talk. */
    character: string | null;
    /** Asks whether a line is to go, and then has it go. */
    ondelete: (drop: () => void) => void;
    onsignin: () => void;
  }
  let { talk, name, greeting, me, character, ondelete, onsignin }: Props = $props();

  let log: Log | undefined = $state();
  /** The lines whose tools are out, and whose words are being changed. */
  let opened = $state<string | null>(null);
  let edited = $state<string | null>(null);
  let showsAcquaintance = $state(false);

  const isThere = $derived(character !== null);
  const acquaintance = $derived(character === null ? null : new Acquaintance(character));
  const last = $derived(talk.lines.at(-1));
  /** With whom they talked is gone: what was said can be read. */
  const isOver = $derived(talk.ended === CLOSED.unknown && !isThere && talk.lines.length > 0);
  const waiting = $derived(talk.lines.filter((line) => line.at === null).length);
  const doing = $derived.by(() => {
    if (talk.state === 'idle') return 'is here: say something to sit down';
    if (talk.state === 'connecting') return 'is coming to the table';
    if (talk.state !== 'live') return 'can’t be heard just now; trying again';
    return talk.piece || talk.rewriting?.text ? 'is talking' : talk.busy ? 'is looking for words' : 'is at the table';
  });

  // Without it there is only no line that says so; the sheet tells of what fails there.
  $effect(() => void acquaintance?.loadCheckIn().catch(() => undefined));
  $effect(() => {
    if (talk.branch !== null) router.go(to.chatWith(talk.character, talk.branch));
  });

  function endCheckIns(): void {
    acquaintance?.endCheckIns().catch((error: unknown) => (talk.failure = describe(error)));
  }

  function say(text: string): void {
    log?.follow();
    talk.say(text);
  }
</script>

<section class="room" aria-label="Talk with {name}">
  <header class="head">
    <a class="icon-button back" href={to.chat()} aria-label="Back to all characters" title="Back to all characters">
      <ArrowLeft size={20} aria-hidden="true" />
    </a>
    <div class="portrait"><Face {name} size="3rem" /></div>
    <div class="titles">
      <h1 use:heading={name}>{name}</h1>
      <p class="soft state {talk.state}" role="status">{#if talk.state !== 'ended'}{name} {doing}{/if}</p>
    </div>
    {#if acquaintance}
      <button type="button" class="icon-button" aria-label="Memory and check-ins" title="Memory and check-ins" onclick={() => (showsAcquaintance = true)}>
        <NotebookPen size={20} aria-hidden="true" />
      </button>
    {/if}
  </header>

  {#if talk.state === 'ended' && !isOver}
    {#if talk.ended === 4401}
      <Notice urgent title="You are signed out" text="Sign in again, and the talk goes on where it was." action="Sign in" onaction={onsignin} />
    {:else if isThere}
      <Notice
        urgent
        title="This talk can’t be opened"
        text="It was deleted, or it is somebody else’s. You can have one of your own with {name}."
        action="Sit down with {name}"
        onaction={() => router.go(to.chatWith(talk.character))}
      />
    {:else}
      <Notice urgent title="Nobody is here" text="The character is gone, or they are for somebody else alone." action="Back to all characters" onaction={() => router.go(to.chat())} />
    {/if}
  {:else}
    <Log bind:this={log} draft={talk.draft}>
      <li class="about soft">{name} is an AI character: no person writes their lines.</li>
      {#if greeting}
        <li class="line ai"><p class="speech words"><Words text={greeting} /></p></li>
      {/if}
      {#each talk.lines as line (line.id)}
        {@const anew = talk.rewriting?.line === line.id ? talk.rewriting.text : null}
        <li class="line {line.role}" class:waiting={line.at === null || anew === ''}>
          <span class="hidden-text">{line.role === 'ai' ? name : me}:</span>
          {#if edited === line.id && talk.session !== null}
            <LineEditor session={talk.session} {line} onclose={() => (edited = null)} />
          {:else}
            <p class="words" class:speech={line.role === 'ai'}><Words text={anew || line.text} /></p>
          {/if}
          <div class="under">
            <p class="when soft figure">
              {#if line.at === null}
                on its way
              {:else}
                <time datetime={line.at} title={fullTime(line.at)}>{timeOfDay(line.at)}</time>{line.fallback ? ', spoken by the stand-in for a language model' : ''}
              {/if}
            </p>
            {#if line.at !== null && !isOver}
              {#if line !== last || line.role === 'user'}
                <button type="button" class="icon-button more" aria-label="More" title="More" aria-expanded={opened === line.id} onclick={() => (opened = opened === line.id ? null : line.id)}>
                  <Ellipsis size={16} aria-hidden="true" />
                </button>
              {/if}
              {#if opened === line.id || (line === last && line.role === 'ai')}
                <LineTools {talk} {line} onedit={() => (edited = line.id)} ondelete={() => ondelete(() => talk.command({ type: 'delete', line: line.id }))} />
              {/if}
            {/if}
          </div>
        </li>
        {#if line.help}<li class="help"><HelpNote text={line.help} /></li>{/if}
      {/each}
      {#if talk.piece}
        <li class="line ai growing" aria-hidden="true"><p class="speech words"><Words text={talk.piece} /></p></li>
      {:else if talk.typing}
        <li class="line ai typing" aria-hidden="true"><TypingDots /></li>
      {/if}
      {#if talk.trouble}
        <li class="trouble">
          <p role="status">{talk.trouble}</p>
          {#if last && !talk.busy}
            <button type="button" class="button small" onclick={() => talk.command({ type: 'regenerate', line: last.id })}>Try again</button>
          {/if}
        </li>
      {/if}
    </Log>

    {#if isOver}
      <p class="over" role="status">Who said this is gone. You can read the talk, but not go on with it.</p>
    {:else}
      <Composer
        bind:draft={talk.draft}
        label="Say something to {name}"
        failure={talk.failure}
        unsent={talk.state === 'live' ? 0 : waiting}
        onsay={say}
        onstop={talk.busy ? () => talk.command({ type: 'stop' }) : undefined}
      >
        {#if acquaintance?.checkIn}
          <p class="check-in soft">{name} may write first, at {acquaintance.checkIn.time}. <button type="button" onclick={endCheckIns}>End it</button></p>
        {/if}
      </Composer>
    {/if}
  {/if}
</section>

{#if showsAcquaintance && acquaintance}
  {#await import('./AcquaintanceSheet.svelte') then { default: AcquaintanceSheet }}
    <AcquaintanceSheet {acquaintance} {name} onclose={() => (showsAcquaintance = false)} />
  {/await}
{/if}

<style>
  .room {
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
    height: 100%;
    min-height: 0;
  }
  .head {
    display: flex;
    align-items: center;
    gap: var(--s3);
    padding: var(--s3) clamp(var(--s3), 2vw, var(--s5));
    border-bottom: 1px solid var(--line);
    background: var(--wall-high);
  }
  .portrait {
    display: flex;
  }
  .titles {
    flex: 1;
    min-width: 0;
  }
  h1 {
    font-size: var(--text-l);
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .state {
    font-size: var(--text-s);
  }
  .state.lost {
    color: var(--velvet);
  }
  .line {
    display: grid;
    grid-template-columns: minmax(0, auto);
    justify-items: start;
    gap: 2px;
    max-width: min(34rem, 88%);
    justify-self: start;
  }
  .words {
    padding: var(--s2) var(--s4) var(--s3);
    border-radius: var(--round-m);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
    text-wrap: pretty;
    line-height: 1.42;
  }
  .ai .words {
    background: var(--paper);
    color: var(--paper-ink);
    border-left: 4px solid #b98524;
    box-shadow: 0 1px 2px var(--shade);
    font-size: 1.125rem;
  }
  .user {
    justify-self: end;
    justify-items: end;
  }
  .user .words {
    background: light-dark(#17402f, #2c4a3d);
    color: #f6f8f2;
  }
  .about,
  .help {
    justify-self: center;
  }
  .about {
    font-size: var(--text-s);
    text-align: center;
  }
  .waiting .words {
    opacity: 0.7;
  }
  .when {
    font-size: var(--text-xs);
    padding-inline: var(--s1);
  }
  .under,
  .trouble {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
  }
  .user .under {
    justify-content: end;
  }
  .more {
    width: 2rem;
    height: 1.5rem;
  }
  .trouble {
    gap: var(--s2);
    color: var(--velvet);
    font-size: var(--text-s);
  }
  .check-in {
    font-size: var(--text-s);
  }
  .check-in button {
    padding: var(--s1);
    color: var(--ink);
    text-decoration: underline;
  }
  .over {
    padding: var(--s3) clamp(var(--s3), 2vw, var(--s5));
    border-top: 1px solid var(--line);
    background: var(--wall-high);
  }
  @media (max-width: 46rem) {
    .line {
      max-width: 92%;
    }
  }
  /* With large text there is room for the name or the face. */
  @media (width < 19rem) {
    .portrait {
      display: none;
    }
  }
  /* Over an on-screen keyboard the words come first. */
  @media (height <= 30rem) {
    .head {
      padding-block: var(--s2);
    }
  }
  @media (height <= 20rem) {
    .head {
      display: none;
    }
  }
</style>
