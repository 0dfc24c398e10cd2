<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import Ear from '@lucide/svelte/icons/ear';
  import { tick, untrack } from 'svelte';
  import type { Conversation, Message } from '../lib/api/client';
  import { describeError } from '../lib/api/plain';
  import { asJsonLines, asMarkdown, download } from '../lib/conversations/export';
  import { heading } from '../lib/heading';
  import { events } from '../lib/live/events.svelte';
  import { fullTime, names, plural } from '../lib/format';
  import { router } from '../lib/router.svelte';
  import { to } from '../lib/route';
  import { LiveConversation } from '../lib/conversations/conversation.svelte';
  import { setPageTitle } from '../lib/title.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import CloseButton from '../parts/conversations/CloseButton.svelte';
  import ConversationRow from '../parts/conversations/ConversationRow.svelte';
  import Face from '../parts/Face.svelte';
  import Line from '../parts/conversations/Line.svelte';
  import Later from '../parts/Later.svelte';
  import Notice from '../parts/Notice.svelte';
  import JoinIn from '../parts/talks/JoinIn.svelte';
  import ReadAloud from '../parts/voice/ReadAloud.svelte';
  import Frame from '../parts/world/Frame.svelte';

  const props: { id: string } = $props();

  const packetSheet = () => import('../parts/conversations/PacketSheet.svelte');
  const id = $derived(props.id);
  let talk = $state.raw<LiveConversation | null>(null);
  let opened = $state.raw<Message | null>(null);
  let failure = $state<string | null>(null);
  let follows = $state(true);
  let end: HTMLElement | undefined = $state();

  const conversation = $derived(talk?.conversation ?? null);
  const active = $derived(conversation?.status === 'ACTIVE');
  const world = $derived(worlds.named(conversation?.world));
  const wanted = $derived(router.hash.startsWith('#m-') ? router.hash.slice(3) : null);


  $effect(() => {
    const entered = new LiveConversation(id);
    talk = entered;
    return () => entered.leave();
  });
  setPageTitle(() => [conversation ? names(conversation.participants) : 'Conversation', world?.title]);
  $effect(() => {
    if (events.gaps > 0) untrack(() => void talk?.load());
  });
  // A permalink shows its line; otherwise the newest line of an ongoing talk is in view.
  $effect(() => {
    if (!talk?.ready || wanted === null) return;
    follows = false;
    void tick().then(() => document.getElementById(`m-${wanted}`)?.scrollIntoView({ block: 'center' }));
  });
  $effect(() => {
    if (!talk || talk.messages.length === 0 || !follows || !untrack(() => active)) return;
    void tick().then(() => end?.scrollIntoView({ block: 'end' }));
  });

  function scrolled(): void {
    const away = document.documentElement.scrollHeight - innerHeight - scrollY;
    follows = away < 80;
  }

  async function save(form: 'jsonl' | 'md'): Promise<void> {
    if (!conversation || !talk) return;
    failure = null;
    try {
      const all = await talk.all();
      const name = `conversation-${conversation.id.slice(0, 8)}.${form}`;
      if (form === 'md') download(name, 'text/markdown', asMarkdown(conversation, all));
      else download(name, 'application/jsonl', asJsonLines(conversation, all));
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

<svelte:window onscroll={scrolled} />

{#snippet whole(talk: LiveConversation, conversation: Conversation)}
  <div class="page">
    <div class="head">
      <div class="faces">
        {#each conversation.participants.slice(0, 4) as name (name)}<Face {name} size="4rem" />{/each}
      </div>
      <div class="titles">
        <h1 {@attach heading(conversation.id)}>{names(conversation.participants)}</h1>
        {#if conversation.topic}<p class="speech topic">about {conversation.topic}</p>{/if}
        <p class="soft facts">
          {fullTime(conversation.createdAt)}, {plural(conversation.exchanges, 'line')}{#if conversation.parentId}, behind somebody’s back: <a href={to.conversation(conversation.parentId)}>what it came from</a>{/if}
        </p>
      </div>
      <div class="controls">
        <JoinIn world={conversation.world} target={{ conversation: id }} where="with {names(conversation.participants)}" look="primary" />
        {#if active && world?.mayOperate}<CloseButton {conversation}>Close it</CloseButton>{/if}
        <button type="button" class="button small" onclick={() => save('md')}><Download size={16} aria-hidden="true" /> Download</button>
        <button type="button" class="button small" onclick={() => save('jsonl')}><Download size={16} aria-hidden="true" /> JSON lines</button>
      </div>
    </div>
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}

    <div class="columns">
      <section aria-label="What was said" class="said">
        {#if talk.earlier > 0}
          <p class="soft">The export also has {plural(talk.earlier, 'earlier line')}.</p>
        {/if}
        {#if talk.messages.length === 0}
          <p class="soft">{active ? 'Nobody has said a word yet.' : 'It ended before a word was said.'}</p>
        {/if}
        <ol class="lines">
          {#each talk.messages as message (message.id)}
            <Line world={conversation.world} {message} marked={message.id === wanted} onmessage={(m) => (opened = m)} />
          {/each}
        </ol>
        <p class="state soft" role="status" bind:this={end}>
          {#if active}
            <Ear size={18} strokeWidth={1.75} aria-hidden="true" />
            {events.state === 'live' ? 'They are still talking: new lines appear here.' : 'Not live: new lines come once the server is back.'}
          {:else}
            They have finished.
          {/if}
        </p>
      </section>
      {#if talk.sides.length > 0}
        <aside aria-labelledby="sides">
          <h2 id="sides">Behind their backs</h2>
          <ul class="list">
            {#each talk.sides as side (side.id)}<ConversationRow conversation={side} depth={0} many={false} />{/each}
          </ul>
        </aside>
      {/if}
    </div>
    <ReadAloud source={talk} />
    {#if opened}
      <Later as="sheet" load={packetSheet} props={{ message: opened, world: conversation.world, onclose: () => (opened = null) }} />
    {/if}
  </div>
{/snippet}

{#if talk?.error && !conversation}
  <Notice level={1} urgent title="This conversation can’t be shown" text={talk.error} action="All conversations" onaction={() => router.go(to.conversations())} />
{:else if !conversation || !talk}
  <p class="soft waiting" role="status">One moment …</p>
{:else if world}
  <Frame {world} tab="Past">{@render whole(talk, conversation)}</Frame>
{:else}
  {@render whole(talk, conversation)}
{/if}

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s4) var(--s5);
    padding-bottom: var(--s5);
    border-bottom: 1px solid var(--line-strong);
  }
  .faces {
    display: flex;
  }
  .faces :global(.face + .face) {
    margin-left: -1rem;
    box-shadow: -3px 0 0 var(--wall);
  }
  .titles {
    flex: 1 1 20rem;
    min-width: 0;
  }
  h1 {
    font-size: var(--text-xl);
    font-weight: 400;
    letter-spacing: -0.015em;
    overflow-wrap: anywhere;
  }
  .topic {
    font-size: var(--text-l);
    font-style: italic;
  }
  .facts {
    font-size: var(--text-s);
  }
  .controls {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  .failure {
    padding-top: var(--s3);
  }
  .columns {
    display: grid;
    grid-template-columns: minmax(0, 46rem) minmax(0, 28rem);
    justify-content: space-between;
    gap: var(--s6);
    padding-top: var(--s4);
  }
  h2 {
    font-size: var(--text-l);
    padding-block: var(--s2);
  }
  .state {
    display: flex;
    align-items: center;
    gap: var(--s2);
    padding-block: var(--s5);
  }
  @media (max-width: 60rem) {
    .columns {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
