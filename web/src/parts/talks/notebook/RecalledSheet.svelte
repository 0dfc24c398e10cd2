<script lang="ts">
  import { Answer } from '../../../lib/api/answer.svelte';
  import { ChatTalk } from '../../../lib/talks/chat.svelte';
  import type { AnyTalk } from '../../../lib/talks/company';
  import { recalledFor } from '../../../lib/talks/notebook';
  import Sheet from '../../Sheet.svelte';
  import EntryWords from './EntryWords.svelte';

  /** `line` is the id of an answer, and `name` that of its speaker. */
  let { talk, line, name, onclose }: { talk: AnyTalk; line: string; name: string; onclose: () => void } = $props();

  const recalled = new Answer(() => (talk instanceof ChatTalk ? recalledFor('sessions', talk.session ?? '', line) : recalledFor('rooms', talk.id, line)));
</script>

<Sheet title="What {name} recalled" about="Earlier lines that were relevant to what you said, best first" {onclose}>
  {#if recalled.failure}
    <p role="alert">{recalled.failure}</p>
  {:else if recalled.value?.length === 0}
    <p class="soft">Nothing in particular. This list is kept for a language model’s latest answers to you.</p>
  {:else if recalled.value}
    <ul>
      {#each recalled.value as entry (entry.id)}
        <li><EntryWords {entry} {name} character={talk instanceof ChatTalk ? talk.character : null} onleave={onclose} /></li>
      {/each}
    </ul>
  {/if}
</Sheet>

<style>
  li {
    margin-bottom: var(--s4);
    padding-left: var(--s3);
    border-left: 4px solid var(--line);
  }
</style>
