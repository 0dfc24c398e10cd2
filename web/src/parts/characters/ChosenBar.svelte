<script lang="ts">
  import { describeError } from '../../lib/api/plain';
  import type { CharacterSummary } from '../../lib/characters/search.svelte';
  import { newWorldPath } from '../../lib/editor/paths';
  import { names, plural } from '../../lib/format';
  import { hasChat } from '../../lib/front';
  import { me } from '../../lib/me.svelte';
  import { to, withQuery } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { gallery } from '../../lib/talks/gallery.svelte';
  import { rooms } from '../../lib/talks/rooms';
  import { worlds } from '../../lib/worlds.svelte';
  import Confirm from '../Confirm.svelte';

  // What can be done with several characters at once.
  let { chosen, ondone }: { chosen: readonly CharacterSummary[]; ondone: () => void } = $props();

  let failure = $state<string | null>(null);
  let isBusy = $state(false);
  let isConfirming = $state(false);

  const ids = $derived(chosen.map(({ id }) => id));
  /** A new world numbers namesakes in this order. */
  const byName = $derived(chosen.toSorted((a, b) => a.label.localeCompare(b.label, 'en', { numeric: true })));
  const listed = $derived(names(chosen.map(({ label }) => label)));
  const areOwn = $derived(chosen.length > 0 && chosen.every(({ own }) => own));

  /** The first character of a world decides where the table is. One's own characters can join any table in a world for chats. */
  const host = $derived(chosen.find(({ own }) => !own));
  const world = $derived(worlds.hosting(host?.world));
  const outsiders = $derived(host ? chosen.filter((one) => (one.own ? world && !hasChat(world) : one.world !== host.world)) : []);

  async function sitDown(): Promise<void> {
    failure = null;
    isBusy = true;
    try {
      if (me.account === null && world?.guests) await me.beGuest();
      router.go(to.room((await rooms.create({ characters: ids })).id));
    } catch (error) {
      failure = describeError(error);
    }
    isBusy = false;
  }
</script>

<section aria-label="Chosen characters">
  <p class="who" role="status">{chosen.length > 0 ? listed : 'Choose who sits at the table.'}</p>
  <button type="button" class="button small primary" disabled={chosen.length === 0 || outsiders.length > 0 || isBusy} onclick={sitDown}>Sit down together</button>
  {#if worlds.isOperator && areOwn}
    <button type="button" class="button small" onclick={() => router.go(withQuery(newWorldPath(), { characters: byName.map(({ id }) => id).join() }))}>Make a world</button>
  {/if}
  {#if areOwn}<button type="button" class="button small" onclick={() => (isConfirming = true)}>Delete</button>{/if}
  <button type="button" class="button small" onclick={ondone}>Cancel</button>
  {#if host && outsiders.length > 0}
    <p class="failure" role="alert">{host.label} lives in {world?.title ?? 'another world'}, and can’t share a table with {names(outsiders.map(({ label }) => label))}. Untick one side.</p>
  {/if}
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
</section>

{#if isConfirming}
  <Confirm
    title="Delete {plural(chosen.length, 'character')}?"
    text="Nobody can talk with {listed} any more, and their earlier versions are deleted too. Past talks are kept."
    drop={() => gallery().delete(ids).then(ondone)}
    onclose={() => (isConfirming = false)}
  />
{/if}

<style>
  section {
    position: sticky;
    z-index: 2;
    bottom: calc(var(--bar) + var(--s2));
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
    padding: var(--s3) var(--s4);
    background: var(--panel);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-m);
    box-shadow: var(--shadow);
  }
  .who {
    flex: 1 1 16rem;
  }
  .failure {
    flex-basis: 100%;
  }
</style>
