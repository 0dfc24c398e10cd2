<script lang="ts">
  import type { Snippet } from 'svelte';
  import { piecesOf, sourceOf } from '../../lib/markdown/tags';
  import Names from '../Names.svelte';
  import AiMark from './AiMark.svelte';
  import TypingDots from './TypingDots.svelte';
  import Words from './Words.svelte';

  interface Props {
    /** The anchor that a URL can link to, and whether the current URL does. */
    id?: string;
    isMarked?: boolean;
    /** Who speaks: the reader, another person, or a character. */
    by: 'own' | 'person' | 'ai';
    name: string;
    /** The name under which the reader said it, if they have another one now. */
    formerName?: string | null;
    face?: Snippet;
    /** The table has both people and characters, so characters are marked as AI. */
    isMixed?: boolean;
    to?: readonly string[] | undefined;
    isWhisper?: boolean | undefined;
    text: string;
    /** `typing`: a character is writing it; `unsent`: the server does not have it yet. */
    stage?: 'said' | 'typing' | 'unsent';
    /** Its text is still streaming in. */
    isGrowing?: boolean;
    /** Content shown instead of its text, and below it. */
    editor?: Snippet | undefined;
    children?: Snippet;
    /** Says why the characters no longer see the line. */
    withheld?: Snippet | undefined;
  }
  let { id, isMarked = false, by, name, formerName = null, face, isMixed = false, to = [], isWhisper = false, text, stage = 'said', isGrowing = false, editor, children, withheld }: Props = $props();
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<li {id} class={[`line ${stage} ${by}`, { whisper: isWhisper, withheld, marked: isMarked }]} tabindex={isMarked || withheld ? -1 : undefined} aria-hidden={stage === 'typing' ? true : undefined}>
  {#if by !== 'own'}{@render face?.()}{/if}
  <div class="body">
    <p class={['by', { 'hidden-text': by === 'own' && !isMixed && formerName === null }]}>
      <span class="from">{by === 'own' ? 'You' : name}</span>
      {#if formerName !== null}<span class="soft">as <span class="name">{formerName}</span></span>{/if}
      {#if by === 'ai' && isMixed}<AiMark />{/if}
      {#if isWhisper}
        <span class="whom">{by === 'own' ? 'whisper' : 'whispers'} to <Names names={to} /></span>
      {:else if to.length > 0}
        <span class="soft">to <Names names={to} /></span>
      {/if}
    </p>
    {#if editor}
      {@render editor()}
    {:else if stage === 'typing' && sourceOf(piecesOf(text, true)) === ''}
      <TypingDots />
    {:else}
      <div class={['words', { speech: by === 'ai' }]} dir="auto" aria-busy={isGrowing}><Words {text} isAnswer={by === 'ai'} {isGrowing} /></div>
    {/if}
    {@render withheld?.()}
    {#if children}<div class="under soft">{@render children()}</div>{/if}
  </div>
</li>

<style>
  .line {
    display: flex;
    gap: var(--s2);
    max-width: min(37rem, 94%);
    justify-self: start;
    outline: none;
  }
  .own {
    justify-self: end;
    text-align: end;
  }
  .body {
    display: grid;
    grid-template-columns: minmax(0, auto);
    justify-items: start;
    align-content: start;
    gap: 2px;
    min-width: 0;
  }
  .own .body {
    justify-items: end;
  }
  .by {
    font-size: var(--text-s);
  }
  .from {
    font-weight: 600;
  }
  .whom {
    color: var(--velvet);
  }
  .words {
    padding: var(--s2) var(--s4);
    max-width: 100%;
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    background: var(--panel);
    line-height: 1.42;
    text-align: start;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
    text-wrap: pretty;
  }
  .ai .words {
    border: 0;
    border-left: 4px solid #b98524;
    background: light-dark(var(--paper), var(--wall-high));
    color: var(--ink);
    box-shadow: 0 1px 2px var(--shade);
    font-size: 1.125rem;
  }
  .own .words {
    border: 0;
    background: light-dark(#17402f, #2c4a3d);
    color: #f6f8f2;
  }
  .whisper .words {
    border: 1px dashed var(--velvet);
    background: var(--velvet-soft);
    color: var(--ink);
    box-shadow: none;
  }
  .withheld .words {
    border: 1px dotted var(--ink-soft);
    background: none;
    color: var(--ink);
    box-shadow: none;
  }
  .unsent .words {
    opacity: 0.85;
  }
  .marked .words {
    outline: 3px solid var(--brass-bright);
    outline-offset: 2px;
  }
  .under {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 var(--s1);
    padding-inline: var(--s1);
    font-size: var(--text-xs);
  }
  .own .under {
    justify-content: end;
  }
</style>
