<script lang="ts">
  import type { Message } from '../../lib/api/client';
  import { casts } from '../../lib/casts.svelte';
  import { fullTime, names, timeOfDay } from '../../lib/format';
  import { noteKind } from '../../lib/conversations/kinds';
  import Face from '../Face.svelte';
  import Emphasised from '../markdown/Emphasised.svelte';

  interface Props {
    message: Message;
    world: string;
    onmessage?: (message: Message) => void;
    marked?: boolean;
  }
  let { message, world, onmessage, marked = false }: Props = $props();

  const kind = $derived(noteKind(message));
  const whom = $derived(
    kind === 'aside' ? 'aside' : `${kind === 'whisper' ? 'whispers to' : 'to'} ${names(message.to)}`,
  );
</script>

<li class={[`line ${kind}`, { marked }]} id="m-{message.id}">
  <Face name={message.from} size="2rem" />
  <div class="said">
    <p class="who">
      <a class="from" href={casts.page(world, message.from)}>{message.from}</a>
      <span class="soft whom">{whom}</span>
      <button
        type="button"
        class="when soft figure"
        title="{fullTime(message.createdAt)}. See how it was delivered"
        aria-label="{timeOfDay(message.createdAt)}, see the delivery of what {message.from} said"
        onclick={() => onmessage?.(message)}
      >
        {timeOfDay(message.createdAt)}
      </button>
    </p>
    <p class="speech words"><Emphasised text={message.text} /></p>
    {#if message.heardFrom.length > 0}<p class="note soft">heard from {names(message.heardFrom)}</p>{/if}
    {#if message.fallback}<p class="note soft">a scripted line, in place of the language model</p>{/if}
  </div>
</li>

<style>
  .line {
    display: grid;
    grid-template-columns: 2rem minmax(0, 1fr);
    gap: var(--s3);
    padding-block: var(--s2);
    scroll-margin: 6rem;
    contain: layout style;
  }
  .who {
    display: flex;
    align-items: baseline;
    gap: var(--s2);
    font-size: var(--text-s);
    min-width: 0;
  }
  .from {
    font-weight: 600;
    max-width: 60%;
    min-height: 1.5rem;
    text-decoration: none;
  }
  .from:hover {
    text-decoration: underline;
  }
  .whom {
    flex: 1;
    min-width: 0;
  }
  .when {
    flex: none;
    min-height: 1.5rem;
    font-size: var(--text-xs);
    border-radius: var(--round-s);
    text-decoration: underline transparent;
    text-underline-offset: 0.2em;
  }
  .line:hover .when,
  .when:focus-visible {
    text-decoration-color: currentColor;
    color: var(--ink);
  }
  .words {
    font-size: 1.125rem;
    line-height: 1.36;
    white-space: pre-wrap;
    text-wrap: pretty;
  }
  .note {
    font-size: var(--text-xs);
  }
  .whisper .said {
    border-left: 2px dotted var(--velvet);
    padding-left: var(--s3);
  }
  .whisper .whom {
    color: var(--velvet);
  }
  .aside .whom {
    color: var(--porcelain);
  }
  .aside .said {
    border-left: 2px solid var(--porcelain);
    padding-left: var(--s3);
  }
  .marked {
    background: color-mix(in srgb, var(--brass) 14%, transparent);
    box-shadow: 0 0 0 var(--s2) color-mix(in srgb, var(--brass) 14%, transparent);
  }
</style>
