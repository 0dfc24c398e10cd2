<script lang="ts">
  import MoveRight from '@lucide/svelte/icons/move-right';
  import { LEVEL } from '../../lib/companions/week';
  import type { CompanionConversation } from '../../lib/companions/companions.svelte';
  import Avatar from './Avatar.svelte';
  import MoodMark from './MoodMark.svelte';

  let { conversation, level = 3 }: { conversation: CompanionConversation; level?: 3 | 4 } = $props();
  const words = $derived(conversation.conflict ? 'They fell out' : 'They got on');
</script>

<!-- The outcome of a conversation. -->
<div class={['upshot', { conflict: conversation.conflict }]}>
  <svelte:element this={`h${level}`} class="title">{words}</svelte:element>
  <ul class="moods">
    {#each conversation.participants as person (person.creatureId)}
      {const step = $derived(LEVEL[person.moodAfter] - LEVEL[person.moodBefore])}
      <li class={{ up: step > 0, down: step < 0 }}>
        <Avatar world={conversation.world} character={person.character} creature={person.creatureId} mood={person.moodAfter} size="3rem" />
        <span class="who">{person.name}</span>
        <span class="step">
          {#if step === 0}
            <span class="hidden-text">still</span>
          {:else}
            <MoodMark mood={person.moodBefore} /><MoveRight size={16} aria-label="now" />
          {/if}
          <MoodMark mood={person.moodAfter} />
        </span>
      </li>
    {/each}
  </ul>
</div>

<style>
  .upshot {
    padding: var(--s4);
    border-radius: var(--round-m);
    background: var(--panel-deep);
    border-left: 4px solid var(--good);
  }
  .conflict {
    border-left-color: var(--velvet);
  }
  .title {
    font-size: var(--text-m);
    font-weight: 600;
  }
  .moods {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 15rem), 1fr));
    gap: var(--s3);
    margin-top: var(--s3);
  }
  li {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    column-gap: var(--s3);
    align-items: center;
    list-style: none;
  }
  li > :global(.avatar) {
    grid-row: 1 / span 2;
  }
  .who {
    align-self: end;
    font-weight: 500;
  }
  .step {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 var(--s2);
    align-self: start;
    font-size: var(--text-s);
  }
</style>
