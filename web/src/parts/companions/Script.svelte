<script lang="ts">
  import type { CompanionConversation, ConversationLine } from '../../lib/companions/companions.svelte';
  import Line from '../talks/Line.svelte';
  import Avatar from './Avatar.svelte';

  interface Props {
    conversation: CompanionConversation;
    /** The lines played so far. */
    lines: readonly ConversationLine[];
    /** Who is typing. */
    typing?: string | null;
    /** The conversation is over: faces show its effect on each mood. */
    over?: boolean;
  }
  let { conversation, lines, typing = null, over = false }: Props = $props();
</script>

{#snippet line(name: string, text: string, stage: 'said' | 'typing')}
  {const person = $derived(conversation.participants.find((one) => one.name === name))}
  <Line by="ai" {name} {text} {stage}>
    {#snippet face()}
      {#if person}<Avatar world={conversation.world} character={person.character} creature={person.creatureId} mood={over ? person.moodAfter : person.moodBefore} size="2.5rem" />{/if}
    {/snippet}
  </Line>
{/snippet}

<ol class="script">
  {#each lines as { id, from, text } (id)}{@render line(from, text, 'said')}{/each}
  {#if typing !== null}{@render line(typing, '', 'typing')}{/if}
</ol>

<style>
  .script {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
  }
</style>
