<script lang="ts">
  import { untrack } from 'svelte';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { closedWorlds } from '../../lib/talks/closed.svelte';
  import { talkList } from '../../lib/talks/list.svelte';
  import { matches } from '../../lib/talks/search';
  import SearchBox from '../SearchBox.svelte';
  import ClosedNote from './ClosedNote.svelte';
  import TalkList from './TalkList.svelte';

  /** `current` is the id of the talk that is open. */
  let { current = null }: { current?: string | null } = $props();

  let typed = $state('');

  const list = $derived(talkList());
  const closed = $derived(closedWorlds().all?.filter(({ name }) => list.all.some(({ world, isClosed }) => isClosed && world === name)));
  const found = $derived(list.all.filter(({ name, title }) => matches(typed, name, title)));
  const isSearching = $derived(typed.trim() !== '');

  // The titles are matched here, so a search needs the older talks too.
  $effect(() => {
    if (isSearching) untrack(() => void list.loadAll());
  });
</script>

<aside class="talks" aria-labelledby="talks-title">
  <h2 id="talks-title">Your talks</h2>
  <SearchBox label="Search your talks" bind:value={typed} onfind={(words) => words !== '' && router.go(to.search(words))} />
  <div class="list">
    {#if list.error}
      <p class="none" role="alert">{list.error} <button type="button" class="button small" onclick={() => list.load()}>Try again</button></p>
    {:else if list.isLoaded && list.all.length === 0 && closed?.length === 0}
      <p class="soft none">None yet. A talk is kept here once you have said something.</p>
    {/if}
    <TalkList talks={found} {current} />
    {#if isSearching}
      <p class="none"><a href={to.search(typed.trim())}>Look for “<bdi>{typed.trim()}</bdi>” in all lines</a></p>
    {/if}
    {#if list.hasOlder}<button type="button" class="button small" onclick={() => list.loadOlder()}>Older talks</button>{/if}
    {#if current === null}
      {#each closed ?? [] as world (world.name)}<div class="none"><ClosedNote {world} /></div>{/each}
    {/if}
  </div>
</aside>

<style>
  .talks {
    display: grid;
    grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr);
    gap: var(--s3);
    min-height: 0;
    padding: var(--s4) var(--s3) 0;
    background: var(--panel);
    border-right: 1px solid var(--line);
  }
  h2 {
    padding-inline: var(--s1);
    font-size: var(--text-l);
  }
  .list {
    position: relative;
    margin-inline: calc(-1 * var(--s1));
    padding-bottom: var(--s3);
    overflow-y: auto;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
  }
  .none {
    padding: var(--s2);
    font-size: var(--text-s);
  }
  .list > .button {
    margin: var(--s2);
  }
</style>
