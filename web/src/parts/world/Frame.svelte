<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { World } from '../../lib/api/client';
  import { casts } from '../../lib/casts.svelte';
  import { stageOf } from '../../lib/front';
  import { heading } from '../../lib/heading';
  import { offerPictures } from '../../lib/pictures';
  import { to } from '../../lib/route';
  import { worlds } from '../../lib/worlds.svelte';

  interface Props {
    world: World;
    tab: 'Now' | 'Cast' | 'Past' | 'About';
    /** Shown above everything else. */
    strip?: Snippet;
    children: Snippet;
  }
  let { world, tab, strip, children }: Props = $props();

  const tabs = $derived([
    { name: 'Now', path: worlds.front?.name === world.name ? to.home() : to.world(world.name) },
    { name: 'Cast', path: to.people(world.name) },
    { name: 'Past', path: to.past(world.name) },
    { name: 'About', path: to.about(world.name) },
  ]);

  offerPictures((name) => casts.picture(world.name, name));
</script>

<!--
  The frame for every page of a world. On the Now tab the world's name is the heading; other pages
  have their own.
-->
<div class={['frame', { fills: tab === 'Now' }]} data-stage={stageOf(world)}>
  <div>{@render strip?.()}</div>
  <div class="head">
    <div class="titles">
      {#if tab === 'Now'}
        <h1 class="title two-lines" {@attach heading(world.name)}>{world.title}</h1>
      {:else}
        <p class="title two-lines">{world.title}</p>
      {/if}
      <p class="about two-lines">{world.about}</p>
    </div>
    <nav aria-label="This world">
      {#each tabs as { name, path } (name)}<a href={path} aria-current={name === tab ? 'page' : undefined}>{name}</a>{/each}
    </nav>
  </div>
  <div class="body">{@render children()}</div>
</div>

<style>
  .frame {
    display: grid;
    grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr);
    min-height: var(--free);
  }
  .head {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: end;
    column-gap: var(--s5);
    padding-inline: var(--gutter);
    background: var(--ground);
    border-bottom: 1px solid var(--line);
  }
  .titles {
    padding-block: var(--s3);
  }
  .title {
    font-size: var(--text-xl);
    font-weight: 500;
    line-height: 1.2;
    letter-spacing: -0.01em;
    overflow-wrap: anywhere;
  }
  .about {
    font-size: var(--text-s);
    line-height: 1.3;
  }
  nav {
    display: flex;
    flex-wrap: wrap;
    margin-bottom: -1px;
  }
  nav a {
    padding: var(--s2) var(--s4);
    border: 1px solid transparent;
    border-bottom: 0;
    border-radius: var(--round-m) var(--round-m) 0 0;
    font-weight: 500;
    text-align: center;
    text-decoration: none;
  }
  nav a:hover {
    text-decoration: underline;
  }
  nav a[aria-current] {
    background: var(--wall);
    border-color: var(--line);
    box-shadow: inset 0 2px var(--brass);
  }
  .body {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
  }
  @media (width > 60rem) {
    .fills {
      height: var(--free);
      min-height: 30rem;
    }
    .head {
      grid-template-columns: minmax(0, 1fr) calc(clamp(22rem, 31vw, 38rem) - var(--gutter) - var(--s4));
    }
    .fills nav a[aria-current] {
      background: var(--panel);
    }
  }
  /* A phone needs the room for the lines, so the tabs stand beside the title if they fit. */
  @media (width <= 46rem) {
    .head {
      display: flex;
      flex-wrap: wrap;
      column-gap: var(--s2);
    }
    .titles {
      padding-block: var(--s2) var(--s1);
    }
    .title {
      font-size: var(--text-l);
    }
    /* The About tab says the same. */
    .about {
      display: none;
    }
    nav {
      flex: 1 0 auto;
      max-width: 100%;
    }
    nav a {
      flex: 1;
      padding: 0.375rem var(--s2);
    }
  }
</style>
