<script lang="ts">
  import Users from '@lucide/svelte/icons/users';
  import { CharacterSearch } from '../../lib/characters/search.svelte';
  import { hasChat } from '../../lib/front';
  import { me } from '../../lib/me.svelte';
  import { to, withQuery } from '../../lib/route';
  import { peopleIn } from '../../lib/talks/people';
  import { worlds } from '../../lib/worlds.svelte';
  import Later from '../Later.svelte';
  import PersonCards from './PersonCards.svelte';

  /** How many are shown at first for one of several worlds. More are shown for a single world or a search. */
  const FIRST_OF_EACH = 6;
  const FIRST = 24;
  const loadTable = () => import('./seats/NewTable.svelte');

  let typed = $state('');
  let setsTable = $state(false);

  const search = new CharacterSearch(() => ({ q: typed, featured: true }));
  const open = $derived([...(search.items.some(({ world }) => !worlds.named(world)) && worlds.builtIn ? [worlds.builtIn] : []), ...(worlds.all ?? [])].filter((world) => world.talk !== null).sort((a, b) => Number(hasChat(b)) - Number(hasChat(a))));
  const withTables = $derived(open.filter(({ rooms, guests }) => rooms && (guests || !me.isGuest)));
  const groups = $derived(open.map((world) => ({ world, people: peopleIn(world, typed, search.items) })).filter(({ people }) => people.length > 0));
</script>

<section aria-labelledby="gallery-title">
  <div class="head">
    <h2 id="gallery-title">Who would you like to sit with?</h2>
    <div class="buttons">
      {#if me.account && withTables.length > 0}
        <button type="button" class="button small" onclick={() => (setsTable = true)}><Users size={16} aria-hidden="true" /> A table for several</button>
      {/if}
      {#if worlds.takesCards}<a class="button small" href={to.cards()}>Your characters and cards</a>{/if}
    </div>
  </div>
  <input class="field find" type="search" dir="auto" aria-label="Find by name or interest" placeholder="Find by name or interest" autocomplete="off" bind:value={typed} />
  {#if search.failure}<p role="alert">{search.failure} <button type="button" class="button small" onclick={search.again}>Try again</button></p>{/if}
  {#each groups as { world, people } (world.name)}
    <div class="group">
      {#if open.length > 1}<h3>{world.title}</h3>{/if}
      <PersonCards {people} first={open.length > 1 && typed === '' ? FIRST_OF_EACH : FIRST} leadsTo="talk" />
      {#if hasChat(world) && search.hasMore}<p><a href={withQuery(to.cards(), { q: typed })}>See the rest under Characters</a></p>{/if}
    </div>
  {/each}
  <p class="soft" role="status">{typed !== '' && groups.length === 0 ? 'Nobody matches that. Try another word.' : ''}</p>
</section>

{#if setsTable}
  <Later load={loadTable} props={{ worlds: withTables, onclose: () => (setsTable = false) }} as="sheet" />
{/if}

<style>
  .head,
  .buttons {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s2);
  }
  h2 {
    font-size: var(--text-l);
  }
  .find {
    max-width: 24rem;
    margin-block: var(--s3) var(--s4);
  }
  .group + .group {
    margin-top: var(--s5);
  }
  h3 {
    margin-bottom: var(--s2);
    font-size: var(--text-m);
  }
</style>
