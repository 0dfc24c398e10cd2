<script lang="ts">
  import type { Quarrel } from '../../lib/api/questions';
  import { clock } from '../../lib/clock.svelte';
  import { ago } from '../../lib/format';
  import { to } from '../../lib/route';
  import { headline, partiesOf } from '../../lib/world/quarrels';

  /** Quarrels, each with the lines that began and ended it. */
  let { quarrels }: { quarrels: readonly Quarrel[] } = $props();
</script>

<ul class="quarrel-list">
  {#each quarrels as quarrel (partiesOf(quarrel).join('\n'))}
    <li>
      <p><b>{headline(quarrel)}</b>{#if quarrel.topic}<span class="soft small topic">They were talking about {quarrel.topic}</span>{/if}</p>
      {#each [...quarrel.insults, ...(quarrel.apology ? [quarrel.apology] : [])] as { id, conversationId, from, text, createdAt } (id)}
        <div class="line">
          <p class="speech">{text}</p>
          <a class="soft small" href={to.message(conversationId, id)}>{from}, {ago(createdAt, clock.now)}</a>
        </div>
      {/each}
    </li>
  {/each}
</ul>

<style>
  .quarrel-list {
    display: grid;
    gap: var(--s5);
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    display: grid;
    gap: var(--s2);
    overflow-wrap: anywhere;
  }
  .topic {
    display: block;
  }
  .small {
    font-size: var(--text-xs);
  }
  .line {
    padding-left: var(--s3);
    border-left: 2px solid var(--line-strong);
  }
</style>
