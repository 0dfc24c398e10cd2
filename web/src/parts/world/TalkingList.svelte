<script lang="ts">
  import Ear from '@lucide/svelte/icons/ear';
  import X from '@lucide/svelte/icons/x';
  import type { World } from '../../lib/api/client';
  import { steady, tree } from '../../lib/conversations/tree';
  import { names } from '../../lib/format';
  import type { LiveWorld } from '../../lib/world/world.svelte';
  import CloseButton from '../conversations/CloseButton.svelte';

  // The conversations that are going on, of which the user chooses one to listen to.
  let { world, live, onchosen }: { world: World; live: LiveWorld; onchosen: () => void } = $props();

  let places: readonly string[] = [];
  const branches = $derived.by(() => {
    const active = steady(places, live.active);
    places = active.map(({ id }) => id);
    return tree(active);
  });
</script>

<ul class="rows">
  {#each branches as { conversation, depth } (conversation.id)}
    {const who = $derived(names(conversation.participants))}
    <li style:--depth={Math.min(depth, 2)}>
      <button type="button" class="listen" onclick={() => { void live.listenTo(conversation.id); onchosen(); }}>
        <Ear size={16} strokeWidth={1.75} aria-hidden="true" />
        <span class="text"><span class="hidden-text">Listen to </span><b>{who}</b>{#if conversation.topic}<span class="soft">, {conversation.topic}</span>{/if}</span>
      </button>
      {#if world.mayOperate}
        <CloseButton {conversation} class="icon-button" aria-label="Close the conversation of {who}" title="Close this conversation"><X size={16} aria-hidden="true" /></CloseButton>
      {/if}
    </li>
  {:else}
    <li class="soft">They have all finished.</li>
  {/each}
</ul>

<style>
  .rows {
    position: absolute;
    inset: 100% 0 auto;
    z-index: 5;
    max-height: min(15rem, 40svh);
    overflow-y: auto;
    padding: var(--s2) var(--s4);
    background: var(--panel);
    border-block: 1px solid var(--line);
    box-shadow: var(--shadow);
    font-size: var(--text-s);
    scrollbar-width: thin;
  }
  li {
    display: flex;
    align-items: center;
    padding-left: calc(var(--depth, 0) * 1.25rem);
  }
  .listen {
    flex: 1;
    display: flex;
    align-items: center;
    gap: var(--s2);
    min-width: 0;
    min-height: 2.5rem;
  }
  .listen :global(svg) {
    flex: none;
    color: var(--brass);
  }
  .text {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  b {
    font-weight: 500;
  }
  .listen:hover b {
    text-decoration: underline;
  }
</style>
