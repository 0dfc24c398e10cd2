<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { CharacterSearch, CharacterSummary } from '../../lib/characters/search.svelte';
  import { count } from '../../lib/format';
  import SearchBox from '../SearchBox.svelte';

  // The search, the tags and the tiles of characters, on their own page and wherever some are picked.
  interface Props {
    search: CharacterSearch;
    typed: string;
    tags: string[];
    items?: readonly CharacterSummary[];
    /** The tiles are small, to fit into a sheet. */
    isCompact?: boolean;
    /** Further controls beside the search, and what stands above the tiles. */
    tools?: Snippet;
    above: Snippet;
    tile: Snippet<[CharacterSummary, number]>;
  }
  let { search, typed = $bindable(), tags = $bindable(), items = search.items, isCompact = false, tools, above, tile }: Props = $props();

  const TAGS_FIRST = 8;

  let showsAllTags = $state(false);

  const otherTags = $derived(search.found?.tags.filter(({ tag }) => !tags.some((one) => one.localeCompare(tag, 'en', { sensitivity: 'base' }) === 0)) ?? []);

  function toggleTag(tag: string): void {
    tags = tags.includes(tag) ? tags.filter((other) => other !== tag) : [...tags, tag];
  }

  function loadWhenNear(button: HTMLElement): () => void {
    const observer = new IntersectionObserver(([entry]) => entry?.isIntersecting && !isCompact && scrollY > 0 && void search.more(), { rootMargin: '200px' });
    observer.observe(button);
    return () => observer.disconnect();
  }
</script>

<div class="tools">
  <SearchBox label="Find by name, tag or description" bind:value={typed} isInSheet={isCompact} />
  {@render tools?.()}
</div>

{#if tags.length + otherTags.length > 0}
  <div class={['tags', { all: showsAllTags }]} role="group" aria-label="Tags">
    {#each [...new Set(tags)].map((tag) => ({ tag, count: 0 })).concat(showsAllTags ? otherTags : otherTags.slice(0, TAGS_FIRST)) as one (one.tag)}
      <button type="button" class="tag" aria-pressed={tags.includes(one.tag)} onclick={() => toggleTag(one.tag)}>
        <bdi>{one.tag}</bdi>
        {#if one.count > 0}<span class="soft figure">({count(one.count)})</span>{/if}
      </button>
    {/each}
    {#if otherTags.length > TAGS_FIRST}
      <button type="button" class="button small" aria-expanded={showsAllTags} onclick={() => (showsAllTags = !showsAllTags)}>{showsAllTags ? 'Fewer tags' : 'More tags'}</button>
    {/if}
  </div>
{/if}

{#if search.failure}<p role="alert">{search.failure} <button type="button" class="button small" onclick={search.again}>Try again</button></p>{/if}
{@render above()}
<ul class={['tiles', { compact: isCompact }]} aria-label="Characters">
  {#each items as character, position (character.id)}{@render tile(character, position)}{/each}
</ul>
{#if search.hasMore}<button type="button" class="button more" onclick={search.more} {@attach loadWhenNear}>Show more</button>{/if}

<style>
  .tools,
  .tags {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
  }
  .tools > :global(form) {
    flex: 100 1 18rem;
    max-width: none;
  }
  .tools > :global(select) {
    flex: 1 1 auto;
    width: auto;
  }
  .tag {
    max-width: min(100%, 16rem);
    min-height: 2rem;
    padding-inline: var(--s3);
    overflow: hidden;
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-full);
    font-size: var(--text-s);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .tag[aria-pressed='true'] {
    background: var(--action);
    color: var(--action-ink);
  }
  .tiles {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(10rem, 45%), 1fr));
    gap: var(--s3);
  }
  .compact {
    grid-template-columns: repeat(auto-fill, minmax(min(6.5rem, 30%), 1fr));
  }
  .compact :global(p) {
    display: none;
  }
  .more {
    justify-self: center;
    overflow-anchor: none;
  }
  @media (width <= 46rem) {
    .tags:not(.all) {
      flex-wrap: nowrap;
      margin: calc(-1 * var(--s1));
      padding: var(--s1);
      overflow-x: auto;
    }
    .tags button {
      flex: none;
    }
  }
</style>
