<script lang="ts">
  import type { Component } from 'svelte';
  import { announcer } from './lib/announce.svelte';
  import { modelOffer } from './lib/model/offer.svelte';
  import type { View } from './lib/route';
  import { router } from './lib/router.svelte';
  import { unread } from './lib/unread.svelte';
  import { worlds } from './lib/worlds.svelte';
  import Later from './parts/Later.svelte';
  import Notice from './parts/Notice.svelte';
  import Header from './parts/shell/Header.svelte';
  import Visit from './views/Visit.svelte';
  import { talkViews } from './views/talks';

  const server = () => import('./views/Server.svelte');
  // Home and the worlds are in the first bundle; the other views load on demand.
  const later: Partial<Record<View, () => Promise<{ default: Component }>>> = {
    ...talkViews,
    server,
    'new-world': server,
    'edit-world': server,
    ops: () => import('./views/Operations.svelte'),
  };
  const connectSheet = () => import('./parts/model/ConnectSheet.svelte');
  const view = $derived(router.route.view);
  const load = $derived(later[view]);

  worlds.watch();
  unread.watch();
</script>

<a class="skip" href="#main">Skip to the page</a>
<Header />

<main id="main" tabindex="-1">
  {#if load}
    <Later {load} props={{}} as="page" />
  {:else if view === 'missing'}
    <Notice level={1} title="There is nothing at this address" text="Perhaps it was mistyped, or what was here is gone." />
  {:else}
    <Visit />
  {/if}
</main>

{#if modelOffer.isOpen}<Later load={connectSheet} props={{ onclose: () => (modelOffer.isOpen = false) }} as="sheet" />{/if}

<p class="hidden-text" role="status" aria-live="polite">{announcer.text}</p>

<style>
  .skip {
    position: absolute;
    left: var(--s3);
    top: -4rem;
    z-index: 50;
    padding: var(--s2) var(--s4);
    background: var(--action);
    color: var(--action-ink);
  }
  .skip:focus {
    top: var(--s2);
  }
</style>
