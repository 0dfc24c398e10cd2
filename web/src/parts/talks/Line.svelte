<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Likeness } from '../../lib/talks/rooms';
  import TypingDots from './TypingDots.svelte';
  import Words from './Words.svelte';
  import Names from '../Names.svelte';
  import AiMark from './AiMark.svelte';
  import MemberFace from './MemberFace.svelte';

  interface Props {
    world: string;
    from: Likeness;
    /** The reader said it. */
    isOwn?: boolean;
    to?: readonly string[];
    isWhisper?: boolean;
    text: string;
    /** `typing`: a character is at work on it; `waiting`: the server does not have it yet. */
    stage?: 'said' | 'typing' | 'waiting';
    /** What stands below it. */
    children?: Snippet;
  }
  let { world, from, isOwn = false, to = [], isWhisper = false, text, stage = 'said', children }: Props = $props();

  const isPerson = $derived(from.role === 'user');
</script>

<li class="line {stage}" class:ai={!isPerson} class:own={isOwn} class:whisper={isWhisper} aria-hidden={stage === 'typing' ? true : undefined}>
  {#if !isOwn}<MemberFace {world} who={from} size="2.25rem" />{/if}
  <div class="body">
    <p class="by">
      <span class="from">{isOwn ? 'You' : from.name}</span>
      {#if !isPerson}<AiMark />{/if}
      {#if isWhisper}
        <span class="whom">{isOwn ? 'whisper' : 'whispers'} to <Names names={to} /></span>
      {:else if to.length > 0}
        <span class="soft">to <Names names={to} /></span>
      {/if}
    </p>
    {#if stage === 'typing' && text === ''}<TypingDots />{:else}<p class="words" class:speech={!isPerson} dir="auto"><Words {text} /></p>{/if}
    {#if children}<p class="under soft">{@render children()}</p>{/if}
  </div>
</li>

<style>
  .line {
    display: flex;
    gap: var(--s2);
    max-width: min(37rem, 94%);
    justify-self: start;
  }
  .own {
    justify-self: end;
    text-align: end;
  }
  .body {
    display: grid;
    grid-template-columns: minmax(0, auto);
    justify-items: start;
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
    background: var(--paper);
    color: var(--paper-ink);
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
  .waiting .words {
    opacity: 0.7;
  }
  .under {
    padding-inline: var(--s1);
    font-size: var(--text-xs);
  }
</style>
