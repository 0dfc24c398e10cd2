<script lang="ts">
  import { type Snippet, tick, untrack } from 'svelte';
  import { SvelteMap } from 'svelte/reactivity';
  import { listPlace } from '../../lib/characters/place';
  import { CharacterSearch, type CharacterSummary } from '../../lib/characters/search.svelte';
  import { plural } from '../../lib/format';
  import { hasTalks } from '../../lib/front';
  import { me } from '../../lib/me.svelte';
  import { router } from '../../lib/router.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import CharacterList from './CharacterList.svelte';
  import CharacterTile from './CharacterTile.svelte';
  import ChosenBar from './ChosenBar.svelte';

  /** Everybody whom one can talk with. `empty` is shown to somebody who looks for their own and has none. */
  let { onedit, empty }: { onedit: (id: string) => void; empty: Snippet } = $props();

  const PAGE = 24;
  const ADDRESS_AFTER_MS = 300;

  let typed = $state(router.query.get('q') ?? '');
  let tags = $state.raw(router.query.get('tags')?.split(',') ?? []);
  let isByName = $state(router.query.get('order') === 'name');
  /** Empty for everybody, `own`, `others`, or `in` with the name of a world. */
  let whose = $state(router.query.get('of') ?? '');
  let edited: { id: string; position: number } | null = null;
  let chooser = $state<HTMLElement>();
  /** Null unless several characters are being chosen. */
  let chosen = $state.raw<SvelteMap<string, CharacterSummary> | null>(null);

  const filter = $derived(whose === 'own' ? { own: true } : whose === 'others' ? { featured: false } : whose ? { world: whose.replace('in ', '') } : {});
  const search = new CharacterSearch(() => ({ q: typed, tags: tags.join(), order: isByName ? 'name' : 'recent', ...filter, limit: PAGE }));
  const isFiltered = $derived(typed.trim() !== '' || tags.length > 0);

  const query = $derived({ q: typed, tags: tags.join(), order: isByName ? 'name' : '', of: whose });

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

  function choose(character: CharacterSummary): void {
    if (!chosen?.delete(character.id)) chosen?.set(character.id, character);
  }
</script>

<CharacterList {search} bind:typed bind:tags>
  {#snippet tools()}
    <select class="field" aria-label="Whose characters" bind:value={whose}>
      <option value="">Everybody</option>
      {#if me.account && !me.isGuest}<option value="own">Yours</option>{/if}
      {#each worlds.all?.filter(hasTalks) ?? [] as { name, title } (name)}<option value="in {name}">{title}</option>{/each}
      <option value="others">Published by people</option>
    </select>
    <select class="field" aria-label="Order" bind:value={isByName}>
      <option value={false}>Last changed</option>
      <option value={true}>From A to Z</option>
    </select>
  {/snippet}
  {#snippet above()}
    {#if search.found?.total === 0 && !isFiltered && whose === 'own'}
      {@render empty()}
    {:else if search.found}
      <div class="total">
        <p class="soft figure" role="status">{search.found.total === 0 && isFiltered ? `Nobody matches that. Try fewer words or tags${worlds.isOperator ? ', or open more worlds on Home' : ''}.` : plural(search.found.total, 'character')}</p>
        <button type="button" class="button small" aria-pressed={chosen !== null} bind:this={chooser} onclick={() => (chosen = chosen ? null : new SvelteMap())}>Choose several</button>
      </div>
    {/if}
  {/snippet}
  {#snippet tile(character, position)}
    <CharacterTile {character} isChosen={chosen?.has(character.id) ?? null} onchoose={() => choose(character)} onedit={() => edit(character.id, position)} ontalk={() => leaveFor(character.id)} />
  {/snippet}
</CharacterList>
{#if chosen}<ChosenBar chosen={[...chosen.values()]} ondone={stopChoosing} />{/if}

<style>
  .total {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s2);
  }
</style>
