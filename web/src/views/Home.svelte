<script lang="ts">
  import type { World } from '../lib/api/client';
  import { WELCOME } from '../lib/front';
  import { heading } from '../lib/heading';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import { setPageTitle } from '../lib/title.svelte';
  import Meanwhile from '../parts/home/Meanwhile.svelte';
  import WorldList from '../parts/home/WorldList.svelte';
  import WorldWindow from '../parts/home/WorldWindow.svelte';
  import SearchBox from '../parts/SearchBox.svelte';
  import Welcome from '../parts/shell/Welcome.svelte';

  /** Home on a server that was started with several worlds. */
  let { all }: { all: readonly World[] } = $props();

  setPageTitle(() => [null]);
</script>

<div class="page">
  <div class="head">
    <h1 class="page-title" {@attach heading()}>{WELCOME} <span class="soft"><Welcome /></span></h1>
    <SearchBox label="Find a line" onfind={(q) => router.go(to.search(q))} />
  </div>
  <Meanwhile />
  <ul class="windows" aria-label="Worlds">
    {#each all as world (world.name)}<li><WorldWindow {world} /></li>{/each}
  </ul>
  <WorldList withoutOpen />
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
</style>
