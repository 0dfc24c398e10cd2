<script lang="ts">
  import type { Conversation } from '../../lib/api/client';
  import { casts } from '../../lib/casts.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { ago, fullTime, names, plural } from '../../lib/format';
  import { offerPictures } from '../../lib/pictures';
  import { to } from '../../lib/route';
  import { worlds } from '../../lib/worlds.svelte';
  import Face from '../Face.svelte';

  let { conversation, depth, many }: { conversation: Conversation; depth: number; many: boolean } = $props();

  offerPictures((name) => casts.picture(conversation.world, name));
  const side = $derived(conversation.kind === 'side');
  const active = $derived(conversation.status === 'ACTIVE');
</script>

<li style:--depth={depth} class={{ side }}>
  <a href={to.conversation(conversation.id)}>
    <span class="faces">
      {#each conversation.participants.slice(0, 3) as name (name)}<Face {name} size="2.25rem" />{/each}
    </span>
    <span class="what">
      <span class="who">{names(conversation.participants)}{#if side}<span class="kind">behind a back</span>{/if}</span>
      <span class="speech topic">{conversation.topic ?? 'about this and that'}</span>
    </span>
    <span class="soft facts figure">
      {#if active}<span class="on">going on</span>{/if}
      <span>{plural(conversation.exchanges, 'line')}{many ? ` in ${worlds.named(conversation.world)?.title ?? conversation.world}` : ''}</span>
      <time datetime={conversation.createdAt} title={fullTime(conversation.createdAt)}>{ago(conversation.createdAt, clock.now)}</time>
    </span>
  </a>
</li>

<style>
  li {
    container-type: inline-size;
    padding-left: calc(var(--depth) * clamp(1rem, 3vw, 2.5rem));
    border-bottom: 1px solid var(--line);
  }
  a {
    display: grid;
    grid-template-columns: 5.25rem minmax(0, 1fr) auto;
    align-items: center;
    gap: var(--s4);
    padding-block: var(--s3);
    text-decoration: none;
  }
  a:hover .who {
    text-decoration: underline;
  }
  .side a {
    padding-inline: var(--s3);
    background: color-mix(in srgb, var(--velvet) 7%, transparent);
  }
  .faces {
    display: flex;
  }
  .faces :global(.face + .face) {
    margin-left: -0.6rem;
    box-shadow: -2px 0 0 var(--wall);
  }
  .what {
    display: grid;
    min-width: 0;
  }
  .who {
    font-weight: 500;
  }
  .kind {
    margin-left: var(--s2);
    font-size: var(--text-xs);
    font-weight: 400;
    color: var(--velvet);
  }
  .topic {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .facts {
    display: flex;
    gap: var(--s4);
    font-size: var(--text-s);
  }
  .on {
    color: var(--good);
    font-weight: 500;
  }
  @container (max-width: 38rem) {
    a {
      grid-template-columns: auto minmax(0, 1fr);
      gap: var(--s2) var(--s3);
    }
    .facts {
      grid-column: 1 / -1;
      justify-content: space-between;
    }
  }
</style>
