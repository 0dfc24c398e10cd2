<script lang="ts">
  import Ear from '@lucide/svelte/icons/ear';
  import type { Conversation } from '../../lib/api/client';
  import { names } from '../../lib/format';
  import { to } from '../../lib/route';

  let { conversation }: { conversation: Conversation } = $props();
  const who = $derived(names(conversation.participants));
</script>

<!-- The link into an ongoing conversation. -->
<a href={to.conversation(conversation.id)} class={{ side: conversation.kind === 'side' }} title="Eavesdrop on {who}">
  <Ear size={16} strokeWidth={1.75} aria-hidden="true" />
  <span class="text"><span class="who">{who}</span>{#if conversation.topic}<span class="soft">, {conversation.topic}</span>{/if}</span>
</a>

<style>
  a {
    flex: 1;
    display: flex;
    align-items: center;
    gap: var(--s2);
    min-width: 0;
    padding-block: var(--s1);
    text-decoration: none;
    font-size: var(--text-s);
  }
  a :global(svg) {
    flex: none;
    color: var(--brass);
  }
  .side :global(svg) {
    color: var(--velvet);
  }
  .text {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  a:hover .who {
    text-decoration: underline;
  }
  .who {
    font-weight: 500;
  }
</style>
