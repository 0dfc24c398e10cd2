<script lang="ts">
  import { untrack } from 'svelte';
  import type { World } from '../lib/api/client';
  import { casts } from '../lib/casts.svelte';
  import { plural } from '../lib/format';
  import { holds } from '../lib/holds';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import { introductionOf } from '../lib/world/people';
  import Face from '../parts/Face.svelte';
  import Notice from '../parts/Notice.svelte';
  import SearchBox from '../parts/SearchBox.svelte';
  import TabHead from '../parts/world/TabHead.svelte';

  let { world }: { world: World } = $props();

  const PAGE = 48;
  /** Fewer than this can be seen at a glance, without a search box. */
  const SEARCHED_FROM = 9;

  let typed = $state(router.query.get('q') ?? '');
  let isByName = $state(false);
  let most = $state(PAGE);

  const cast = $derived(casts.of(world.name));
  const found = $derived.by(() => {
    const all = cast?.filter((one) => holds([one.name, one.about, ...one.likes].join('\n'), typed)) ?? [];
    return isByName ? all.sort((a, b) => a.name.localeCompare(b.name)) : all;
  });

  untrack(() => cast && casts.refresh(world.name));
</script>

<div class="page">
  <TabHead {world} section="Cast" about={world.talk ? 'Everybody who lives here. You can talk with each of them.' : 'Everybody who lives here.'} />
  {#if cast === undefined}
    <p class="soft waiting" role="status">One moment …</p>
  {:else if cast.length === 0}
    <Notice title="Nobody is in just now" text="Whoever comes in is shown here.">
      <a class="button primary" href={to.about(world.name)}>About this world</a>
    </Notice>
  {:else}
    {#if cast.length >= SEARCHED_FROM || typed !== ''}
      <div class="tools">
        <SearchBox label="Find by name or interest" bind:value={typed} asTyped onfind={(q) => router.ask({ q })} />
        <label><input type="checkbox" bind:checked={isByName} /> From A to Z</label>
        <p class="soft figure" role="status">{plural(found.length, 'character')}</p>
      </div>
    {/if}
    <ul class="cast">
      {#each found.slice(0, most) as character (character.slug)}
        <li>
          <a href={to.character(world.name, character.slug)}>
            <Face name={character.name} size="4rem" />
            <span class="text">
              <span class="name">{character.name}</span>
              <span class="soft two-lines">{introductionOf(character)}</span>
            </span>
          </a>
        </li>
      {/each}
    </ul>
    {#if found.length === 0}<Notice title="Nobody matches" text="No name or interest contains that." action="Show all" onaction={() => { typed = ''; router.ask({}); }} />{/if}
    {#if found.length > most}<button type="button" class="button more" onclick={() => (most += PAGE)}>Show more</button>{/if}
  {/if}
</div>

<style>
  .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2) var(--s4);
    padding-bottom: var(--s4);
    font-size: var(--text-s);
  }
  label {
    display: flex;
    align-items: center;
    gap: var(--s2);
    min-height: 2.5rem;
  }
  input {
    width: 1.125rem;
    height: 1.125rem;
    accent-color: var(--action);
  }
  .cast {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 17rem), 1fr));
    gap: var(--s3);
  }
  a {
    display: flex;
    align-items: center;
    gap: var(--s3);
    height: 100%;
    padding: var(--s3);
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    text-decoration: none;
  }
  a:hover {
    border-color: var(--brass);
  }
  .text {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    font-size: var(--text-s);
    line-height: 1.3;
  }
  .name {
    font-size: var(--text-m);
    font-weight: 600;
  }
  .more {
    margin-top: var(--s4);
  }
</style>
