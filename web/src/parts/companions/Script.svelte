<script lang="ts">
  import type { Talk, TalkLine } from '../../lib/companions/companions.svelte';
  import Line from '../talks/Line.svelte';
  import Avatar from './Avatar.svelte';

  interface Props {
    talk: Talk;
    /** The lines played so far. */
    lines: readonly TalkLine[];
    /** Who is typing. */
    typing?: string | null;
    /** The conversation is over: faces show its effect on each mood. */
    over?: boolean;
  }
  let { talk, lines, typing = null, over = false }: Props = $props();
</script>

{#snippet line(name: string, text: string, stage: 'said' | 'typing')}
  {@const person = talk.participants.find((one) => one.name === name)}
  <Line by="ai" {name} {text} {stage}>
    {#snippet face()}
      {#if person}<Avatar world={talk.world} character={person.character} creature={person.creatureId} mood={over ? person.moodAfter : person.moodBefore} size="2.5rem" />{/if}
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
