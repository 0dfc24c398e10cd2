<script lang="ts">
  import type { World } from '../lib/api/client';
  import { WELCOME } from '../lib/front';
  import { heading } from '../lib/heading';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import { setPageTitle } from '../lib/title.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import Meanwhile from '../parts/home/Meanwhile.svelte';
  import WorldWindow from '../parts/home/WorldWindow.svelte';
  import SearchBox from '../parts/SearchBox.svelte';
  import Welcome from '../parts/shell/Welcome.svelte';

  /** Home, or the list of worlds. Both show the same cards, but the list gives more detail. */
  let { all, isHome }: { all: readonly World[]; isHome: boolean } = $props();

  setPageTitle(() => [isHome ? null : 'Worlds']);
</script>

<div class="page">
  <div class="head">
    <h1 class="page-title" use:heading={isHome}>
      {#if isHome}{WELCOME} <span class="soft"><Welcome /></span>{:else}Worlds{/if}
    </h1>
    <SearchBox label="Find a character or a line" onfind={(q) => router.go(to.search(q))} />
  </div>
  {#if isHome}<Meanwhile />{/if}
  <ul class="windows" class:rows={!isHome} aria-label="Worlds">
    {#each all as world (world.name)}<li><WorldWindow {world} isWide={!isHome} /></li>{/each}
  </ul>
  {#if worlds.isOperator}<p class="soft foot">You run this server: <a href={to.server()}>open or close worlds, and connect a model</a>.</p>{/if}
</div>

<style>
  .page {
    max-width: 96rem;
    padding-top: clamp(var(--s3), 4svh - 1rem, var(--s7));
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    justify-content: space-between;
    gap: var(--s4) var(--s6);
    padding-bottom: var(--s4);
  }
  h1 span {
    display: block;
    padding-top: var(--s1);
    font-size: max(0.6em, var(--text-m));
    letter-spacing: 0;
  }
  .windows {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s4);
  }
  .windows li {
    flex: 1 1 max(min(100%, 21rem), 30%);
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    min-width: 0;
  }
  .rows li {
    flex-basis: 100%;
  }
  .foot {
    padding-top: var(--s6);
    font-size: var(--text-s);
  }
</style>
