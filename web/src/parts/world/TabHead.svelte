<script lang="ts">
  import type { World } from '../../lib/api/client';
  import { heading } from '../../lib/heading';
  import { setPageTitle } from '../../lib/title.svelte';
  import { type Section, sectionsBeside } from '../../lib/world/sections';

  /** The header of a page under People or Past, with links to the other pages there. */
  let { world, section, about }: { world: World; section: Section; about: string } = $props();

  const sections = $derived(sectionsBeside(section, world));

  setPageTitle(() => [section, world.title]);
</script>

<div class="head">
  <div>
    <h1 {@attach heading(section)}>{section}</h1>
    <p class="soft">{about}</p>
  </div>
  {#if sections.length > 1}
    <nav aria-label="More of this">
      {#each sections as { name, path } (name)}<a href={path} aria-current={name === section ? 'page' : undefined}>{name}</a>{/each}
    </nav>
  {/if}
</div>

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s3) var(--s5);
    padding-bottom: var(--s5);
  }
  h1 {
    font-size: var(--text-xl);
    font-weight: 400;
  }
  nav {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
    font-size: var(--text-s);
  }
  a {
    padding: 0.375rem var(--s3);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-full);
    text-decoration: none;
  }
  a:hover {
    background: var(--wall-high);
  }
  a[aria-current] {
    background: var(--action);
    border-color: var(--action);
    color: var(--action-ink);
  }
</style>
