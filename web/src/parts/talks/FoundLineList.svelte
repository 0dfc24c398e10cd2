<script lang="ts">
  import { clock } from '../../lib/clock.svelte';
  import { ago, fullTime } from '../../lib/format';
  import type { FoundLine } from '../../lib/talks/found';
  import { plainOf } from '../../lib/markdown/plain';
  import { excerpt } from '../../lib/talks/search';

  let { lines, query }: { lines: readonly FoundLine[]; query: string } = $props();
</script>

<ul class="found">
  {#each lines as { id, path, speaker, place, text, at } (id)}
    <li>
      <a href={path}>
        <span class="first">
          <span class="from">{speaker}</span>
          <bdi class="soft place">{place}</bdi>
          <time class="soft figure" datetime={at} title={fullTime(at)}>{ago(at, Math.max(clock.now, Date.parse(at)))}</time>
        </span>
        <span class="speech">{#each excerpt(plainOf(text, { opensFolds: true }), query) as piece, i (i)}{#if piece.isFound}<mark>{piece.text}</mark>{:else}{piece.text}{/if}{/each}</span>
      </a>
    </li>
  {/each}
</ul>

<style>
  .found {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s2);
  }
  a {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    padding: var(--s2) var(--s4) var(--s3);
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    text-decoration: none;
  }
  a:hover {
    border-color: var(--brass-bright);
  }
  .first {
    display: flex;
    align-items: baseline;
    gap: var(--s2);
    font-size: var(--text-s);
  }
  .from {
    font-weight: 600;
  }
  .place {
    flex: 1 1 0;
    overflow: hidden;
    text-align: left;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  time {
    flex: none;
    font-size: var(--text-xs);
  }
  .speech {
    font-size: var(--text-m);
  }
  mark {
    background: color-mix(in srgb, var(--brass-bright) 38%, transparent);
    color: inherit;
  }
</style>
