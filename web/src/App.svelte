<script lang="ts">
  import Bird from '@lucide/svelte/icons/bird';
  import Coffee from '@lucide/svelte/icons/coffee';
  import Gauge from '@lucide/svelte/icons/gauge';
  import MessageCircleHeart from '@lucide/svelte/icons/message-circle-heart';
  import MessagesSquare from '@lucide/svelte/icons/messages-square';
  import Users from '@lucide/svelte/icons/users';
  import type { Component } from 'svelte';
  import { announcer } from './lib/announce.svelte';
  import { router } from './lib/router.svelte';
  import { to } from './lib/route';
  import { unread } from './lib/unread.svelte';
  import { worlds } from './lib/worlds.svelte';
  import LiveMark from './parts/shell/LiveMark.svelte';
  import Notice from './parts/Notice.svelte';
  import SchemeButton from './parts/shell/SchemeButton.svelte';
  import { talkViews } from './views/talks';
  import House from './views/World.svelte';

  // The first view is in the first file; the others come when they are asked for.
  const later: Partial<Record<string, () => Promise<{ default: Component }>>> = {
    conversations: () => import('./views/Conversations.svelte'),
    conversation: () => import('./views/Conversation.svelte'),
    map: () => import('./views/Map.svelte'),
    bots: () => import('./views/Bots.svelte'),
    feed: () => import('./views/Feed.svelte'),
    knows: () => import('./views/Knows.svelte'),
    bonds: () => import('./views/Bonds.svelte'),
    ...talkViews,
    ops: () => import('./views/Operations.svelte'),
  };
  const places = [
    { view: 'house', path: to.house(null), name: 'Coffee House', Icon: Coffee },
    { view: 'chat', path: to.chat(), name: 'A\u00a0table for\u00a0two', Icon: MessageCircleHeart },
    { view: 'rooms', path: to.rooms(), name: 'Rooms', Icon: Users },
    { view: 'chatroom', path: to.chatroom(), name: 'The nest', Icon: Bird },
    { view: 'conversations', path: to.conversations(), name: 'Conversations', Icon: MessagesSquare },
    { view: 'ops', path: to.ops(), name: 'Operations', Icon: Gauge },
  ];
  /** The entry of the menu under which a view stands, where it has none of its own. */
  const under: Record<string, string> = {
    conversation: 'conversations',
    map: 'house',
    bots: 'house',
    feed: 'house',
    knows: 'house',
    bonds: 'house',
    room: 'rooms',
    invite: 'rooms',
  };
  const menu = $derived(places.filter(({ view }) => view !== 'rooms' || worlds.all?.some(({ rooms }) => rooms)));
  /** The last one that came, or did not (null). An await block would make a view anew when only its address changes. */
  let loaded = $state.raw<{ view: string; View: Component | null } | null>(null);
  worlds.watch();
  unread.watch();
  const view = $derived(router.route.view);
  $effect(() => {
    const wanted = view;
    const keep = (View: Component | null): void => {
      if (wanted === view) loaded = { view: wanted, View };
    };
    later[wanted]?.().then(
      (file) => keep(file.default),
      () => keep(null),
    );
  });
  const here = $derived(under[view] ?? view);
</script>

<a class="skip" href="#main">Skip to the page</a>
<header>
  <a class="wordmark" href={to.house(null)}>Parlor</a>
  <nav aria-label="Pages">
    {#each menu as { view: name, path, name: title, Icon } (name)}
      <a href={path} aria-current={here === name ? 'page' : undefined}>
        <Icon size={18} strokeWidth={1.75} aria-hidden="true" />
        <span>{title}</span>
        {#if name === 'chatroom' && unread.count > 0}
          <b class="badge figure"><span class="hidden-text">, not heard: </span>{unread.count >= 100 ? '99+' : unread.count}</b>
        {/if}
      </a>
    {/each}
  </nav>
  <LiveMark />
  <SchemeButton />
</header>

{#snippet shown()}
  {#if view === 'world' || view === 'home'}
    <House />
  {:else if later[view]}
    {#if loaded?.view !== view}
      <p class="soft wait" role="status">One moment …</p>
    {:else if loaded.View}
      <loaded.View />
    {:else}
      <Notice
        title="This page can’t be loaded"
        text="The server can’t be reached, or it was updated since this page was opened."
        action="Load again"
        onaction={() => location.reload()}
      />
    {/if}
  {:else}
    <Notice
      level={1}
      title="There is nothing at this address"
      text="Perhaps it was mistyped, or what was here is gone."
      action="Back to the Coffee House"
      onaction={() => router.go(to.house(null))}
    />
  {/if}
{/snippet}

<main id="main" tabindex="-1">
  {@render shown()}
</main>

<p class="hidden-text" role="status" aria-live="polite">{announcer.text}</p>

<style>
  /* What the header and the bar below leave of the window is --free: a view that fills it reads it there. */
  :global(:root) {
    --header: 3.5rem;
    --bar: 0rem;
    --free: calc(100dvh - var(--header) - var(--bar));
  }
  :global(body) {
    min-height: 100dvh;
  }
  :global(#app) {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 100dvh;
  }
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
  header {
    position: sticky;
    top: 0;
    z-index: 20;
    display: flex;
    align-items: center;
    gap: var(--s4);
    height: var(--header);
    padding: 0 clamp(var(--s3), 2vw, var(--s6));
    background: var(--wall);
    border-bottom: 1px solid var(--line);
  }
  .wordmark {
    font-size: 1.375rem;
    font-weight: 600;
    letter-spacing: 0.01em;
    text-decoration: none;
    color: var(--brass);
  }
  nav {
    display: flex;
    align-self: stretch;
    gap: var(--s1);
    margin-inline: var(--s3) auto;
  }
  nav a {
    position: relative;
    display: flex;
    align-items: center;
    gap: var(--s2);
    padding: 0 var(--s3);
    color: var(--ink-soft);
    text-decoration: none;
    font-weight: 500;
    border-bottom: 2px solid transparent;
    border-top: 2px solid transparent;
  }
  nav a:hover {
    color: var(--ink);
  }
  nav a[aria-current] {
    color: var(--ink);
    border-bottom-color: var(--brass);
  }
  .badge {
    min-width: 1.25rem;
    padding-inline: 0.375rem;
    border-radius: var(--round-full);
    background: light-dark(#9c1f2e, #f58d86);
    color: light-dark(#fff, #23090b);
    font-size: 0.75rem;
    font-weight: 600;
    line-height: 1.25rem;
    text-align: center;
  }
  main {
    min-width: 0;
    outline: none;
  }
  .wait {
    padding: var(--s7) clamp(var(--s3), 2vw, var(--s6));
  }
  @media (68rem < width < 79rem) {
    nav :global(svg) {
      display: none;
    }
  }
  /* With less room than this the names of the pages would break. */
  @media (width <= 68rem) {
    header {
      gap: var(--s2);
    }
    .badge {
      position: absolute;
      top: 0.25rem;
      left: calc(50% + 0.375rem);
    }
    nav a {
      flex: 1 1 min-content;
      flex-direction: column;
      justify-content: center;
      gap: 2px;
      padding: 0 2px;
      font-size: 0.75rem;
      line-height: 1.15;
      text-align: center;
      text-wrap: balance;
    }
    .wordmark {
      margin-right: auto;
    }
  }
  @media (width <= 68rem) and (height > 30rem) {
    :global(:root) {
      --bar: calc(3.75rem + env(safe-area-inset-bottom));
    }
    main {
      padding-bottom: var(--bar);
    }
    nav {
      position: fixed;
      inset: auto 0 0;
      z-index: 20;
      gap: 0;
      margin: 0;
      height: var(--bar);
      padding-bottom: env(safe-area-inset-bottom);
      background: var(--wall);
      border-top: 1px solid var(--line);
    }
    nav a[aria-current] {
      border-bottom-color: transparent;
      border-top-color: var(--brass);
    }
  }
  /* A low window, as over an on-screen keyboard, has no room for a second bar: its pictures stand in the first. */
  @media (width <= 68rem) and (height <= 30rem) {
    :global(:root) {
      --header: 3rem;
    }
    nav {
      margin: 0;
    }
    nav a {
      min-width: min(2.25rem, (100vw - 6.5rem) / 6);
    }
    nav a span:not(.hidden-text) {
      position: absolute;
      width: 1px;
      height: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
  }
  @media (width <= 34rem) and (height <= 30rem) {
    .wordmark {
      display: none;
    }
    nav {
      margin-right: auto;
    }
  }
  /* Large text above an on-screen keyboard: what one writes is all that there is room for. */
  @media (height <= 8rem) {
    :global(:root) {
      --header: 0rem;
    }
    header {
      display: none;
    }
  }
</style>
