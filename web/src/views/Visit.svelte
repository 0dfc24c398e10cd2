<script lang="ts">
  import { untrack } from 'svelte';
  import { hasCompanions } from '../lib/front';
  import { me } from '../lib/me.svelte';
  import { to, withQuery } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import Later from '../parts/Later.svelte';
  import Notice from '../parts/Notice.svelte';
  import Home from './Home.svelte';
  import World from './World.svelte';

  // Routes Home and every page inside a world. What is shown depends on which worlds this server
  // has.
  const conversation = () => import('./Conversation.svelte');
  const missingWorld = () => import('./MissingWorld.svelte');
  const everywhere = () => import('./AllConversations.svelte');

  const route = $derived(router.route);
  const asked = $derived(router.query.get('world'));
  /** The world that the URL names or implies. */
  const name = $derived.by(() => {
    if ('world' in route) return route.world;
    if (route.view === 'chatroom') return asked ?? worlds.all?.find(hasCompanions)?.name ?? '';
    if (route.view === 'conversations') return asked ?? (worlds.all?.length === 1 ? worlds.front?.name : undefined);
    return route.view === 'home' ? worlds.front?.name : undefined;
  });
  const world = $derived(worlds.named(name));
  /** A nest keeps no connection open, and any page may turn out to be one until the worlds are known. */
  const mayBeNest = $derived(worlds.all === null || world?.stage === 'nest');

  $effect(() => {
    if (route.view === 'worlds') untrack(() => router.go(to.home(), { replace: true }));
  });
  $effect(() => (mayBeNest ? me.pollInstead() : undefined));
  $effect(() => {
    if (route.view !== 'chatroom' || world === null) return;
    const path = withQuery(to.world(world.name), { ...Object.fromEntries(router.query), world: '' });
    // After a click, announce the new heading. On a fresh page load, start at the top.
    untrack(() => router.go(path + router.hash, { replace: true, stay: !router.arriving }));
  });
</script>

{#if worlds.all === null}
  {#if worlds.error}
    <Notice level={1} urgent title="The server can’t be reached" text="The server does not answer. This page opens by itself once it is back." action="Try again" onaction={() => worlds.load()} />
  {:else}
    <p class="soft waiting" role="status">Opening the door …</p>
  {/if}
{:else if world}
  {#key world.name}<World {world} />{/key}
{:else if name !== undefined}
  <Later load={missingWorld} props={{ name }} as="page" />
{:else if route.view === 'conversation'}
  <Later load={conversation} props={{ id: route.id }} as="page" />
{:else if route.view === 'conversations'}
  <Later load={everywhere} props={{}} as="page" />
{:else if route.view === 'home'}
  <Home all={worlds.all} />
{/if}
