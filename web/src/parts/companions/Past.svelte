<script lang="ts">
  import Play from '@lucide/svelte/icons/play';
  import type { Snippet } from 'svelte';
  import type { CompanionConversation } from '../../lib/companions/companions.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { ago, fullTime, names, plural } from '../../lib/format';
  import Avatar from './Avatar.svelte';
  import Script from './Script.svelte';
  import Upshot from './Upshot.svelte';

  interface Props {
    conversations: readonly CompanionConversation[];
    onopen: (conversation: CompanionConversation) => void;
    onplay: (conversation: CompanionConversation) => void;
    /** Content shown below the heading. */
    children: Snippet;
  }
  let { conversations, onopen, onplay, children }: Props = $props();
</script>

<section class="past" aria-labelledby="past-title">
  <h2 id="past-title">What they said before</h2>
  {@render children()}
  {#if conversations.length === 0}
    <p class="soft">Nothing yet. This is where their conversations are kept.</p>
  {/if}
  <ul class="talks">
    {#each conversations as conversation (conversation.id)}
      <li>
        <details ontoggle={(event) => event.currentTarget.open && onopen(conversation)}>
          <summary>
            <span class="faces">{#each conversation.participants as person (person.creatureId)}<Avatar world={conversation.world} character={person.character} creature={person.creatureId} mood={person.moodAfter} size="2.25rem" />{/each}</span>
            <span class="about two-lines">{conversation.topic}</span>
            <span class="soft small">
              {#if !conversation.readAt}<b class="new">new</b>{/if}
              <span>{names(conversation.participants.map(({ name }) => name))}</span>
              <span>{conversation.conflict ? 'fell out' : 'got on'}</span>
              <time datetime={conversation.createdAt} title={fullTime(conversation.createdAt)}>{ago(conversation.createdAt, clock.now)}</time>
            </span>
          </summary>
          <div class="inside">
            <Script {conversation} lines={conversation.messages} over />
            <Upshot {conversation} />
            <button type="button" class="button small" onclick={() => onplay(conversation)}>
              <Play size={16} aria-hidden="true" /> Play its {plural(conversation.messages.length, 'line')} again
            </button>
          </div>
        </details>
      </li>
    {/each}
  </ul>
</section>

<style>
  .past {
    padding: var(--s4);
  }
  h2 {
    margin-bottom: var(--s3);
    font-size: var(--text-l);
  }
  .talks {
    display: grid;
    gap: var(--s2);
  }
  .talks > li {
    list-style: none;
    background: var(--wall-high);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  summary {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0 var(--s4);
    align-items: center;
    padding: var(--s2) var(--s4);
    border-radius: var(--round-m);
    cursor: pointer;
    list-style: none;
  }
  summary::-webkit-details-marker {
    display: none;
  }
  summary:hover .about {
    text-decoration: underline;
    text-decoration-color: var(--line-strong);
    text-underline-offset: 0.2em;
  }
  .faces {
    display: flex;
  }
  .faces > :global(.avatar + .avatar) {
    margin-left: -0.625rem;
  }
  .about {
    font-weight: 500;
    align-self: end;
  }
  .about::first-letter {
    text-transform: uppercase;
  }
  .small {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--s3);
    font-size: var(--text-s);
  }
  .new {
    padding-inline: var(--s2);
    border-radius: var(--round-full);
    background: var(--action);
    color: var(--action-ink);
    font-weight: 600;
  }
  .inside {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s4);
    padding: var(--s3);
    border-top: 1px solid var(--line);
  }
  .inside > .button {
    justify-self: start;
  }
</style>
