<script lang="ts">
  import { type Snippet, tick, untrack } from 'svelte';
  import { SvelteMap } from 'svelte/reactivity';
  import { listPlace } from '../../lib/characters/place';
  import { CharacterSearch, type CharacterSummary } from '../../lib/characters/search.svelte';
  import { count, plural } from '../../lib/format';
  import { router } from '../../lib/router.svelte';
  import SearchBox from '../SearchBox.svelte';
  import CharacterTile from './CharacterTile.svelte';
  import ChosenBar from './ChosenBar.svelte';

  /** The characters, with their search and tags. `empty` is shown to somebody who has none of their own. */
  let { onedit, empty }: { onedit: (id: string) => void; empty: Snippet } = $props();

  const PAGE = 24;
  const TAGS_FIRST = 8;
  const ADDRESS_AFTER_MS = 300;

  let typed = $state(router.query.get('q') ?? '');
  let tags = $state.raw(router.query.get('tags')?.split(',') ?? []);
  let isByName = $state(router.query.get('order') === 'name');
  let isOfOthers = $state(router.query.get('of') === 'others');
  let showsAllTags = $state(false);
  let edited: { id: string; position: number } | null = null;
  let chooser = $state<HTMLElement>();
  /** Null unless several characters are being chosen. */
  let chosen = $state.raw<SvelteMap<string, CharacterSummary> | null>(null);

  const search = new CharacterSearch(() => ({ q: typed, tags: tags.join(), order: isByName ? 'name' : 'recent', own: !isOfOthers, limit: PAGE }));
  const isFiltered = $derived(typed.trim() !== '' || tags.length > 0);
  const otherTags = $derived(search.found?.tags.filter(({ tag }) => !tags.some((one) => one.localeCompare(tag, 'en', { sensitivity: 'base' }) === 0)) ?? []);

  const query = $derived({ q: typed, tags: tags.join(), order: isByName ? 'name' : '', of: isOfOthers ? 'others' : '' });

  // The address keeps the search for the way back from a talk. Browsers limit how often it may change.
  $effect(() => {
    void query;
    const timer = setTimeout(() => router.route.view === 'cards' && router.ask(query), ADDRESS_AFTER_MS);
    return () => clearTimeout(timer);
  });

  $effect(() => {
    if (search.found) void untrack(returnToPlace);
  });

  // The button of a deleted character takes the focus with it, so its neighbour gets it.
  $effect(() => {
    const { items } = search;
    if (edited === null || items.some(({ id }) => id === edited?.id)) return;
    const neighbour = items[edited.position] ?? items.at(-1);
    edited = null;
    if (document.activeElement === document.body) document.getElementById(`character-${neighbour?.id}`)?.focus();
  });

  function edit(id: string, position: number): void {
    edited = { id, position };
    onedit(id);
  }

  function leaveFor(id: string): void {
    router.ask(query);
    listPlace().left = { address: location.pathname + location.search, length: search.items.length, scrolled: scrollY, chosen: id };
  }

  async function returnToPlace(): Promise<void> {
    const { left } = listPlace();
    listPlace().left = null;
    if (left?.address !== location.pathname + location.search) return;

    for (let loaded = PAGE; loaded < left.length; loaded += PAGE) await search.more();
    await tick();
    if (router.route.view !== 'cards') return;
    scrollTo(0, left.scrolled);
    document.getElementById(`character-${left.chosen}`)?.focus();
  }

  /** The buttons that had the focus are gone afterwards. */
  function stopChoosing(): void {
    chosen = null;
    void tick().then(() => chooser?.focus({ preventScroll: true }));
  }

  function toggleTag(tag: string): void {
    tags = tags.includes(tag) ? tags.filter((other) => other !== tag) : [...tags, tag];
  }

  function choose(character: CharacterSummary): void {
    if (!chosen?.delete(character.id)) chosen?.set(character.id, character);
  }

  function loadWhenNear(button: HTMLElement): () => void {
    const observer = new IntersectionObserver(([entry]) => entry?.isIntersecting && scrollY > 0 && void search.more(), { rootMargin: '200px' });
    observer.observe(button);
    return () => observer.disconnect();
  }
</script>

<div class="tools">
  <SearchBox label="Find by name, tag or description" bind:value={typed} />
  <select class="field" aria-label="Whose characters" bind:value={isOfOthers}>
    <option value={false}>Yours</option>
    <option value={true}>Others here</option>
  </select>
  <select class="field" aria-label="Order" bind:value={isByName}>
    <option value={false}>Last changed</option>
    <option value={true}>From A to Z</option>
  </select>
</div>

{#if tags.length + otherTags.length > 0}
  <div class="tags" class:all={showsAllTags} role="group" aria-label="Tags">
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
{#if search.found?.total === 0 && !isFiltered && !isOfOthers}
  {@render empty()}
{:else if search.found}
  <div class="total">
    <p class="soft figure" role="status">{search.found.total === 0 && isFiltered ? 'Nobody matches that. Try fewer words or tags.' : plural(search.found.total, 'character')}</p>
    <button type="button" class="button small" aria-pressed={chosen !== null} bind:this={chooser} onclick={() => (chosen = chosen ? null : new SvelteMap())}>Choose several</button>
  </div>
  <ul class="tiles" aria-label="Characters">
    {#each search.items as character, position (character.id)}
      <CharacterTile {character} isChosen={chosen?.has(character.id) ?? null} onchoose={() => choose(character)} onedit={() => edit(character.id, position)} ontalk={() => leaveFor(character.id)} />
    {/each}
  </ul>
  {#if search.hasMore}<button type="button" class="button more" onclick={search.more} {@attach loadWhenNear}>Show more</button>{/if}
{/if}
{#if chosen}<ChosenBar chosen={[...chosen.values()]} ondone={stopChoosing} />{/if}

<style>
  .tools,
  .tags,
  .total {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
  }
  .tools > :global(form) {
    flex: 100 1 18rem;
    max-width: none;
  }
  select {
    flex: 1 1 auto;
    width: auto;
  }
  .total {
    justify-content: space-between;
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
