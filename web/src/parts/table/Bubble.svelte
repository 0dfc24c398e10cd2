<script lang="ts">
  import { noteKind } from '../../lib/table/director';
  import type { Bubble } from '../../lib/table/talk.svelte';

  interface Props {
    bubble: Bubble;
    small: boolean;
    measure: (element: HTMLElement, id: string) => { destroy: () => void };
    onopen: () => void;
  }
  let { bubble, small, measure, onopen }: Props = $props();

  const { message, rect } = $derived(bubble);
</script>

<!-- The same line is in the transcript, where the keyboard reaches it. -->
<button
  type="button"
  tabindex="-1"
  class="bubble {noteKind(message)}"
  class:placed={rect !== null}
  class:small
  style:transform="translate({rect?.x ?? 0}px, {rect?.y ?? 0}px)"
  use:measure={message.id}
  onclick={onopen}
>
  <span class="by">{message.from}</span>
  <span class="speech words">{message.text}</span>
</button>

<style>
  .bubble {
    position: absolute;
    left: 0;
    top: 0;
    display: grid;
    gap: 1px;
    width: max-content;
    max-width: min(18rem, 62%);
    padding: var(--s2) var(--s3);
    text-align: left;
    background: var(--paper);
    color: var(--paper-ink);
    border-radius: var(--round-m);
    box-shadow: var(--shadow);
    border-left: 4px solid #b98524;
    visibility: hidden;
  }
  .bubble.placed {
    visibility: visible;
    animation: appear var(--calm) var(--ease);
  }
  .bubble.whisper {
    border-left-style: dotted;
    border-left-color: #9c1f2e;
  }
  .bubble.whisper .words {
    font-style: italic;
  }
  .bubble.aside {
    border-left-style: double;
    border-left-color: #1b5a8c;
  }
  @keyframes appear {
    from {
      opacity: 0;
    }
  }
  .by {
    font-size: 0.75rem;
    font-weight: 600;
    line-height: 1.2;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .words {
    font-size: 0.9375rem;
    line-height: 1.3;
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
    overflow: hidden;
  }
  .small {
    max-width: min(13rem, 62%);
    padding: var(--s1) var(--s2);
  }
  .small .words {
    font-size: 0.875rem;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }
  @media (max-width: 46rem) {
    .words {
      -webkit-line-clamp: 2;
      line-clamp: 2;
      font-size: 0.875rem;
    }
  }
</style>
