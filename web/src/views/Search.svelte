<script lang="ts">
  import { untrack } from 'svelte';
  import { heading } from '../lib/heading';
  import { me } from '../lib/me.svelte';
  import { to, withQuery } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import { fetchLines, type FoundLines } from '../lib/talks/found';
  import { talkList } from '../lib/talks/list.svelte';
  import { matches } from '../lib/talks/search';
  import { setPageTitle } from '../lib/title.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import FoundLineList from '../parts/talks/FoundLineList.svelte';
  import SearchBox from '../parts/SearchBox.svelte';
  import TalkList from '../parts/talks/TalkList.svelte';

  const q = $derived(router.query.get('q')?.trim() ?? '');
  let typed = $state(untrack(() => q));
  /** Incremented when the same search is repeated. */
  let round = $state(0);
  let lines = $state.raw<FoundLines | null>(null);
  let box: HTMLElement | undefined = $state();

  const isKnown = $derived(me.ready && worlds.all !== null);
  const talks = $derived(q === '' || !me.ready ? [] : talkList().all.filter(({ name, title }) => matches(q, name, title)));
  const outcome = $derived.by(() => {
    if (q === '') return 'Type a few words that were said.';
    if (lines === null) return 'Searching …';
    const isAny = talks.length + lines.own.length + lines.public.length > 0;
    return isAny || lines.failure ? '' : 'Nothing has all of these words. Try fewer, or others.';
  });

  setPageTitle(() => [q, 'Search']);

  $effect(() => {
    if (untrack(() => q) === '') box?.querySelector('input')?.focus();
  });
  $effect(() => {
    const asked = q;
    untrack(() => typed.trim() !== asked && (typed = asked));
  });
  $effect(() => {
    const list = talkList();
    if (isKnown && me.visitor !== 'stranger') untrack(() => void list.loadAll());
  });
  $effect(() => {
    void [round, me.visitor];
    lines = null;
    if (q === '' || !isKnown) return;
    let isCurrent = true;
    void untrack(() => fetchLines(q, worlds.all ?? [])).then((found) => isCurrent && (lines = found));
    return () => (isCurrent = false);
  });
</script>

<div class="page search">
  <h1 class="page-title" {@attach heading()}>Search</h1>
  <div class="box" bind:this={box}><SearchBox label="Talks and lines" bind:value={typed} asTyped onfind={(words) => router.ask({ q: words })} /></div>
  <p class="soft" role="status">{outcome}</p>
  {#if lines?.failure}<p role="alert">{lines.failure} <button type="button" class="button small" onclick={() => (round += 1)}>Try again</button></p>{/if}
  {#if q !== ''}<p><a href={withQuery(to.cards(), { q })}>Look for a character with these words</a></p>{/if}
  {#if talks.length > 0}
    <section aria-labelledby="found-talks">
      <h2 id="found-talks">Your talks</h2>
      <TalkList {talks} />
    </section>
  {/if}
  {#if lines && lines.own.length > 0}
    <section aria-labelledby="found-own">
      <h2 id="found-own">Said in your talks</h2>
      <FoundLineList lines={lines.own} query={q} />
      {#if !lines.isComplete}<p class="soft more">These are the latest. Add a word to find older ones.</p>{/if}
    </section>
  {/if}
  {#if lines && lines.public.length > 0}
    <section aria-labelledby="found-public">
      <h2 id="found-public">Said in the worlds</h2>
      <FoundLineList lines={lines.public} query={q} />
    </section>
  {/if}
</div>

<style>
  .search {
    max-width: 54rem;
  }
  .box {
    margin-block: var(--s4) var(--s3);
  }
  .box :global(form) {
    max-width: none;
  }
  section {
    margin-top: var(--s5);
  }
  h2 {
    margin-bottom: var(--s3);
    font-size: var(--text-l);
  }
  .more {
    margin-top: var(--s3);
  }
</style>
