<script lang="ts">
  import Angry from '@lucide/svelte/icons/angry';
  import Frown from '@lucide/svelte/icons/frown';
  import Laugh from '@lucide/svelte/icons/laugh';
  import Meh from '@lucide/svelte/icons/meh';
  import Smile from '@lucide/svelte/icons/smile';
  import { moodWord } from '../../lib/format';
  import Face from '../Face.svelte';

  interface Props {
    name: string;
    /** Radius of the face, in pixels. */
    radius: number;
    mood: number | null;
    /** They are about to speak. */
    turn: boolean;
    away: boolean;
    /** Whether a ring may pulse around who is about to speak. */
    pulses: boolean;
    onopen: () => void;
  }
  let { name, radius, mood, turn, away, pulses, onopen }: Props = $props();

  const NAMED_FROM = 22;
  const MOODY_FROM = 20;
  const signs = { cross: Angry, sour: Frown, even: Meh, warm: Smile, bright: Laugh };
  const word = $derived(moodWord(mood));
  const Sign = $derived(signs[word]);
</script>

<button
  type="button"
  class="person"
  class:turn
  class:away
  class:pulses
  aria-label="{name}, mood {word}{turn ? ', about to speak' : ''}{away ? ', away' : ''}"
  onclick={onopen}
>
  <span class="portrait">
    <Face {name} size="calc(var(--r) * 2)" />
    {#if radius >= MOODY_FROM}
      <span class="mood {word}"><Sign size={Math.max(13, radius * 0.36)} strokeWidth={2.25} aria-hidden="true" /></span>
    {/if}
  </span>
  {#if radius >= NAMED_FROM}<span class="name">{name}</span>{/if}
</button>

<style>
  .person {
    position: absolute;
    left: calc(var(--r) * -1);
    top: calc(var(--r) * -1);
    display: grid;
    justify-items: center;
    gap: 3px;
    width: calc(var(--r) * 2);
    border-radius: var(--r);
  }
  .portrait {
    position: relative;
    border-radius: 50%;
    border: 2px solid var(--panel);
    box-shadow: var(--shadow);
  }
  .person:hover .portrait,
  .person:focus-visible .portrait {
    border-color: var(--brass);
  }
  .turn .portrait::after {
    content: '';
    position: absolute;
    inset: -5px;
    border-radius: 50%;
    border: 2px solid var(--brass-bright);
  }
  .turn.pulses .portrait::after {
    animation: about 1.6s var(--ease) infinite alternate;
  }
  @keyframes about {
    from {
      scale: 0.94;
    }
    to {
      scale: 1.05;
      opacity: 0.35;
    }
  }
  .away .portrait {
    filter: grayscale(1);
    opacity: 0.55;
  }
  .mood {
    position: absolute;
    right: -3px;
    bottom: -3px;
    display: grid;
    place-items: center;
    padding: 2px;
    border-radius: 50%;
    background: var(--panel);
    color: var(--ink-soft);
  }
  .mood.cross,
  .mood.sour {
    color: var(--velvet);
  }
  .mood.warm,
  .mood.bright {
    color: var(--good);
  }
  .name {
    max-width: calc(var(--r) * 2 + 3.5rem);
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    font-size: clamp(0.75rem, calc(var(--r) * 0.34), 1.25rem);
    font-weight: 500;
    line-height: 1.2;
  }
</style>
