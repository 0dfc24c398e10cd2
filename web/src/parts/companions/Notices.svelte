<script lang="ts">
  import { clock } from '../../lib/clock.svelte';
  import type { Notice } from '../../lib/companions/companions.svelte';
  import { ago, fullTime } from '../../lib/format';

  let { notices }: { notices: readonly Notice[] } = $props();
</script>

{#if notices.length > 0}
  <section aria-labelledby="news-title">
    <h2 id="news-title">What happened</h2>
    <ul class="items">
      {#each notices as { id, text, createdAt } (id)}
        <li><p>{text}</p><time class="soft" datetime={createdAt} title={fullTime(createdAt)}>{ago(createdAt, clock.now)}</time></li>
      {/each}
    </ul>
  </section>
{/if}

<style>
  section {
    padding: var(--s4);
    border-top: 1px solid var(--line);
  }
  h2 {
    font-size: var(--text-l);
  }
  .items {
    display: grid;
    gap: var(--s3);
    margin-top: var(--s3);
  }
  time {
    font-size: var(--text-s);
  }
</style>
