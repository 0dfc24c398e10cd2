<script lang="ts">
  import House from '@lucide/svelte/icons/house';
  import MessagesSquare from '@lucide/svelte/icons/messages-square';
  import Server from '@lucide/svelte/icons/server';
  import UserRound from '@lucide/svelte/icons/user-round';
  import Users from '@lucide/svelte/icons/users-round';
  import { type MenuEntry, menuOf, WELCOME } from '../../lib/front';
  import { me } from '../../lib/me.svelte';
  import { to, type View } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { unread } from '../../lib/unread.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import AwayNote from './AwayNote.svelte';
  import LiveMark from './LiveMark.svelte';
  import SchemeButton from './SchemeButton.svelte';
  import VoiceButton from './VoiceButton.svelte';
  import Welcome from './Welcome.svelte';

  const ENTRIES = {
    home: { name: 'Home', path: to.home(), Icon: House },
    cards: { name: 'Characters', path: to.cards(), Icon: Users },
    talks: { name: 'Talks', path: to.talks(), Icon: MessagesSquare },
    you: { name: 'You', path: to.you(), Icon: UserRound },
    server: { name: 'Server', path: to.server(), Icon: Server },
  };
  /** The menu entry for each view; all other views are reached from Home. */
  const UNDER: Partial<Record<View, MenuEntry | 'none'>> = {
    cards: 'cards',
    talks: 'talks',
    chat: 'talks',
    rooms: 'talks',
    room: 'talks',
    invite: 'talks',
    you: 'you',
    search: 'none',
    server: 'server',
    ops: 'server',
    missing: 'none',
  };

  const menu = $derived(worlds.all ? menuOf(worlds.all, me.account !== null) : []);
  const here = $derived(UNDER[router.route.view] ?? 'home');
</script>

<header class="bar">
  <p class="wordmark">Parlor</p>
  <nav aria-label="Pages">
    {#each menu as entry (entry)}
      {const { name, path, Icon } = $derived(ENTRIES[entry])}
      <a href={path} aria-current={here === entry ? 'page' : undefined}>
        <Icon size={18} strokeWidth={1.75} aria-hidden="true" />
        <span>{name}</span>
        {#if entry === 'home' && unread.count > 0}
          <b class="badge figure"><span class="hidden-text">, not heard: </span>{unread.count >= 100 ? '99+' : unread.count}</b>
        {/if}
      </a>
    {/each}
  </nav>
  <!-- A server with several worlds shows the welcome on its home page instead. -->
  <p class="welcome soft">{#if worlds.front && router.route.view === 'home'}{WELCOME} <Welcome />{/if}</p>
  <LiveMark />
  <div class="tools"><VoiceButton /><SchemeButton /></div>
  <AwayNote />
</header>

<style>
  nav {
    display: flex;
    align-self: stretch;
    gap: var(--s1);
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
    border-block: 2px solid transparent;
  }
  nav a:hover {
    color: var(--ink);
  }
  nav a[aria-current] {
    color: var(--ink);
    border-bottom-color: var(--brass);
  }
  nav a:focus-visible {
    outline-offset: -2px;
  }
  .tools {
    display: flex;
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
  .welcome {
    flex: 1;
    min-width: 0;
    max-height: 3.45em;
    overflow: hidden;
    font-size: var(--text-s);
    line-height: 1.15;
    text-wrap: balance;
  }
  @media (46rem < width <= 62rem) {
    nav :global(svg) {
      display: none;
    }
  }
  @media (width <= 46rem) {
    .welcome {
      font-size: 0.75rem;
    }
    .welcome:has(+ :global(.lost)) {
      visibility: hidden;
    }
    /* The welcome needs the width. */
    .tools {
      margin-inline: calc(-1 * var(--s2));
    }
    .tools :global(button) {
      width: 2.125rem;
    }
    .badge {
      position: absolute;
      top: 0.25rem;
      left: calc(50% + 0.375rem);
    }
  }
  @media (width <= 46rem) and (height > 30rem) {
    nav {
      position: fixed;
      inset: auto 0 0;
      gap: 0;
      height: var(--bar);
      padding-bottom: env(safe-area-inset-bottom);
      background: var(--wall);
      border-top: 1px solid var(--line);
    }
    nav a {
      flex: 1 1 auto;
      min-width: 0;
      flex-direction: column;
      justify-content: center;
      gap: 2px;
      padding: 0;
      font-size: 0.8125rem;
      line-height: 1.15;
    }
    nav a[aria-current] {
      border-bottom-color: transparent;
      border-top-color: var(--brass);
    }
  }
  /* In a short window, the menu is at the top and has no icons. */
  @media (width <= 46rem) and (height <= 30rem) {
    .wordmark,
    nav :global(svg) {
      display: none;
    }
    .welcome {
      visibility: hidden;
    }
    nav {
      min-width: 0;
      overflow-x: auto;
    }
    nav a {
      padding: 0 var(--s2);
      font-size: var(--text-s);
    }
  }
</style>
