<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import SendHorizontal from '@lucide/svelte/icons/send-horizontal';
  import Square from '@lucide/svelte/icons/square';
  import X from '@lucide/svelte/icons/x';
  import { tick, type Snippet, untrack } from 'svelte';
  import { on } from 'svelte/events';
  import { MediaQuery } from 'svelte/reactivity';
  import { plural } from '../../lib/format';
  import { charsBeyond } from '../../lib/length-limit';
  import { router } from '../../lib/router.svelte';
  import type { Talk } from '../../lib/talks/talk.svelte';
  import { voiceChoices } from '../../lib/voice/choices.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import Later from '../Later.svelte';

  interface Props {
    talk: Talk;
    /** The box's label and placeholder. */
    label: string;
    /** Sending is disabled, whatever the text is. */
    isHeld?: boolean;
    /** The rarer choices are shown above the box. */
    showsMenu: boolean;
    /** An empty text means "go on". */
    onsay: (text: string) => void;
    /** Content shown above the box. */
    children: Snippet;
    menu: Snippet;
  }
  let { talk, label, isHeld = false, showsMenu = $bindable(), onsay, children, menu }: Props = $props();

  const dictateButton = () => import('../voice/DictateButton.svelte');
  const isTouched = new MediaQuery('(pointer: coarse)');

  let dictationNote = $state<string | null>(null);
  let opener = $state<HTMLElement>();
  let panel = $state<HTMLElement>();

  const unsent = $derived(talk.state === 'lost' ? talk.unsent.length : 0);
  const isEmpty = $derived(talk.draft.trim() === '');
  const goesOn = $derived(isEmpty && talk.mayGoOn);
  const excess = $derived(charsBeyond(talk.draft.trim(), worlds.all?.[0]?.lineBytesMax ?? Infinity));
  const maySend = $derived(!isHeld && excess === 0 && (!isEmpty || goesOn));

  // The menu takes the focus, gives it back, and is closed by Back, as a sheet is.
  $effect(() => {
    if (!showsMenu) return;
    return untrack(() => {
      const remove = router.addSheet(() => (showsMenu = false));
      panel?.querySelector('button')?.focus();
      return () => {
        if (document.activeElement === document.body || panel?.contains(document.activeElement)) opener?.focus();
        remove();
      };
    });
  });

  function say(event?: SubmitEvent): void {
    event?.preventDefault();
    const text = talk.draft.trim();
    if (!maySend) return;
    talk.draft = '';
    showsMenu = false;
    onsay(text);
  }

  function addDictated(text: string): void {
    talk.draft += /\S$/.test(talk.draft) ? ` ${text}` : text;
  }

  /** Focus the box at once, unless that would raise an on-screen keyboard over the talk. */
  function takeFocus(box: HTMLElement): void {
    if (!isTouched.current && location.hash === '') void tick().then(() => box.focus({ preventScroll: true }));
  }

  function pressed(event: KeyboardEvent): void {
    // An input method that is choosing a word uses Enter for itself.
    if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
    // An on-screen keyboard has no Shift+Enter, so its Return begins a paragraph.
    if (isTouched.current && !event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    // Ignore key repeats, which would request one line after another.
    if (!event.repeat) say();
  }
</script>

<form class="compose" onsubmit={say} {@attach (form) => on(form, 'keydown', ({ key }) => key === 'Escape' && (showsMenu = false))}>
  {#if talk.failure}<p class="failure paragraphs" role="alert">{talk.failure}</p>{/if}
  {@render children()}
  <div id="talk-menu" class="menu" hidden={!showsMenu} bind:this={panel}>{@render menu()}</div>
  {#if excess > 0}<p class="failure" role="alert">This is too long by {plural(excess, 'letter')}. Nothing was cut: shorten it, or send it in parts.</p>{/if}
  {#if dictationNote}<p class="soft dictation" role="status">{dictationNote}</p>{/if}
  <div class="row">
    <button type="button" class="icon-button" aria-label="More choices" title="More choices" bind:this={opener} aria-expanded={showsMenu} aria-controls="talk-menu" onclick={() => (showsMenu = !showsMenu)}>
      {#if showsMenu}<X size={20} aria-hidden="true" />{:else}<Plus size={20} aria-hidden="true" />{/if}
    </button>
    <label class="hidden-text" for="words">{label}</label>
    <div class="box" data-text={talk.draft}>
      <textarea id="words" class="field" rows="1" dir="auto" placeholder={label} bind:value={talk.draft} {@attach takeFocus} onkeydown={pressed}></textarea>
    </div>
    {#if voiceChoices.dictates}<Later load={dictateButton} props={{ ontext: addDictated, onnote: (note: string | null) => (dictationNote = note) }} as="sheet" />{/if}
    {#if talk.mayStop}
      <button type="button" class="button" onclick={() => talk.stop()}><Square size={16} aria-hidden="true" /> <span class="verb">Stop</span></button>
    {/if}
    <button type="submit" class="button primary" disabled={!maySend}>
      <SendHorizontal size={18} aria-hidden="true" /> <span class="verb">{goesOn ? 'Go on' : talk.whisper === null ? 'Say it' : 'Whisper it'}</span>
    </button>
  </div>
  <p class="hint soft">
    {#if unsent > 0}{unsent === 1 ? 'Your line is' : 'Your lines are'} kept here and will be sent when the server is back.{:else if isTouched.current}Return starts a new line, and the button sends.{:else if goesOn}Press Enter in the empty box to let them continue.{:else}Enter sends, Shift+Enter starts a new line.{/if}
  </p>
</form>

<style>
  .paragraphs {
    white-space: pre-line;
  }
  .compose {
    grid-row: 3;
    display: grid;
    grid-template-columns: minmax(0, 46rem);
    justify-content: center;
    gap: var(--s1);
    padding: var(--s3) clamp(var(--s3), 2vw, var(--s5));
    border-top: 1px solid var(--line);
    background: var(--wall-high);
  }
  .menu:not([hidden]) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s2);
    padding-block: var(--s1);
  }
  .row > .icon-button {
    flex: none;
  }
  .row {
    position: relative;
    display: flex;
    align-items: end;
    gap: var(--s2);
  }
  /*
   * The box grows with its text, up to a limit. A hidden copy of the text behind the field sets the
   * height.
   */
  .box {
    --tall: 9rem;
    flex: 1;
    display: grid;
    grid-template: auto / minmax(0, 1fr);
  }
  .box::after {
    content: attr(data-text) ' ';
    padding-inline: var(--s3);
    border: 1px solid transparent;
    overflow: hidden;
    overflow-wrap: break-word;
    white-space: pre-wrap;
    visibility: hidden;
  }
  .box::after,
  textarea {
    grid-area: 1 / 1;
    min-height: 2.5rem;
    max-height: var(--tall);
    padding-block: 0.5rem;
    line-height: 1.4;
  }
  textarea {
    resize: none;
  }
  .hint {
    font-size: var(--text-xs);
  }
  .dictation {
    font-size: var(--text-s);
  }
  textarea:placeholder-shown {
    overflow: hidden;
    white-space: nowrap;
  }
  @media (max-width: 46rem) {
    .hint {
      display: none;
    }
  }
  @media (max-width: 26rem) {
    .verb {
      position: absolute;
      width: 1px;
      height: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
  }
  /* Above an on-screen keyboard, leave the space to the text. */
  @media (height <= 30rem) {
    .hint {
      display: none;
    }
    .compose {
      padding-block: var(--s2);
    }
    .box {
      --tall: 4.5rem;
    }
  }
  @media (height <= 20rem) {
    .box {
      --tall: 2.75rem;
    }
  }
</style>
