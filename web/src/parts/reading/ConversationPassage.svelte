<script lang="ts">
  import type { Conversation, Message } from '../../lib/api/client';
  import { clock } from '../../lib/clock.svelte';
  import { ago, names } from '../../lib/format';
  import { isScripted } from '../../lib/model/voices';
  import type { Passage } from '../../lib/reading/reader.svelte';
  import { to } from '../../lib/route';
  import { worlds } from '../../lib/worlds.svelte';
  import Line from '../conversations/Line.svelte';

  interface Props {
    world: string;
    passage: Passage<Message>;
    conversation: Conversation | undefined;
    onmessage: (message: Message) => void;
  }
  let { world, passage, conversation, onmessage }: Props = $props();

  const first = $derived(passage.lines[0]);
  const who = $derived(names(conversation?.participants ?? (first ? [first.from, ...first.to] : [])));
  const isSide = $derived(first?.conversationKind === 'side');
</script>

<div class="passage">
  <div class="title">
    <h2>
      <a href={to.conversation(passage.thread)}>
        <span class="who">{who}</span>{#if isSide}<span class="side">, behind somebody’s back</span>{:else if conversation?.topic}<span class="soft">, about {conversation.topic}</span>{/if}
      </a>
    </h2>
    {#if worlds.named(world)?.ownLife?.usesModel && isScripted(passage.thread)}<p class="mark">Scripted</p>{/if}
    {#if passage.isReplay && first}<p class="mark">Replay · {ago(first.createdAt, clock.now)}</p>{/if}
  </div>
  <ol class="lines">
    {#each passage.lines as message (message.id)}<Line {world} {message} {onmessage} />{/each}
  </ol>
</div>

<style>
  .passage:not(:last-child) {
    padding-bottom: var(--s3);
  }
  /* The speakers' names and the replay mark stay visible while the passage is read. */
  .title {
    position: sticky;
    top: 0;
    z-index: 1;
    display: flex;
    align-items: center;
    gap: var(--s2);
    margin-inline: calc(var(--s4) * -1);
    margin-bottom: var(--s1);
    padding: var(--s1) var(--s4);
    background: var(--panel-deep);
  }
  h2 {
    flex: 1;
    min-width: 0;
    font-size: var(--text-s);
    font-weight: 400;
    line-height: 1.3;
    text-wrap: wrap;
  }
  a {
    display: block;
    padding-block: 0.15em;
    overflow-wrap: anywhere;
    text-decoration: none;
  }
  a:hover .who {
    text-decoration: underline;
  }
  .who {
    font-weight: 600;
  }
  .side {
    color: var(--velvet);
  }
  .mark {
    flex: none;
    padding-inline: var(--s2);
    border: 1px solid currentColor;
    border-radius: var(--round-full);
    color: var(--brass);
    font-size: var(--text-xs);
  }
  /* On a phone, the stage above shows the topic, and the heading must not cover the lines. */
  @media (width <= 46rem) {
    .title:not(:has(.mark)) {
      position: static;
    }
    a {
      overflow: hidden;
      text-overflow: ellipsis;
      white-space: nowrap;
    }
  }
</style>
