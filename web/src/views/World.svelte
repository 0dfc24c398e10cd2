<script lang="ts">
  import type { Component } from 'svelte';
  import type { World } from '../lib/api/client';
  import { isWatched } from '../lib/front';
  import { to, type View } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import Meanwhile from '../parts/home/Meanwhile.svelte';
  import WorldList from '../parts/home/WorldList.svelte';
  import Later from '../parts/Later.svelte';
  import Notice from '../parts/Notice.svelte';
  import Frame from '../parts/world/Frame.svelte';
  import Now from '../parts/world/Now.svelte';

  let { world }: { world: World } = $props();

  interface Page {
    tab: 'Cast' | 'Past' | 'About';
    load: () => Promise<{ default: Component<{ world: World }> }>;
    /** The page is available even to those who may not listen. */
    isOpen?: true;
  }
  const past: Page = { tab: 'Past', load: () => import('./Past.svelte') };
  const PAGES: Partial<Record<View, Page>> = {
    people: { tab: 'Cast', load: () => import('./People.svelte'), isOpen: true },
    character: { tab: 'Cast', load: () => import('./Character.svelte'), isOpen: true },
    bonds: { tab: 'Cast', load: () => import('./Bonds.svelte') },
    bots: { tab: 'Cast', load: () => import('./Bots.svelte') },
    past,
    conversations: past,
    feed: { tab: 'Past', load: () => import('./Feed.svelte') },
    knows: { tab: 'Past', load: () => import('./Knows.svelte') },
    about: { tab: 'About', load: () => import('./About.svelte'), isOpen: true },
  };

  const view = $derived(router.route.view);
  const page = $derived(PAGES[view]);
</script>

<Frame {world} tab={page?.tab ?? 'Now'}>
  {#snippet strip()}
    {#if worlds.front?.name === world.name && !page}<WorldList /><Meanwhile isStrip />{/if}
  {/snippet}
  {#if !page}
    {#if view !== 'chatroom'}<Now {world} isMap={view === 'map'} />{/if}
  {:else if page.isOpen || isWatched(world)}
    <Later load={page.load} props={{ world }} as="page" />
  {:else if world.stage === 'nest'}
    <Notice level={1} title="What is said here is private" text="Only their owner hears what these creatures say.">
      <a class="button primary" href="{to.world(world.name)}?show=before">What yours have said</a>
      <a class="button" href={to.people(world.name)}>See who lives here</a>
    </Notice>
  {:else}
    <Notice level={1} title="What is said here is private" text={world.talk ? 'Each talk belongs to whoever had it. Yours are kept under Talks.' : 'They talk among themselves, and visitors can’t listen.'}>
      {#if world.talk}<a class="button primary" href={to.talks()}>Your talks</a>{/if}
      <a class="button" href={to.people(world.name)}>See who lives here</a>
    </Notice>
  {/if}
</Frame>
