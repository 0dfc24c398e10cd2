<script lang="ts">
  import { heading } from '../../lib/heading';
  import { to } from '../../lib/route';
  import { worlds } from '../../lib/worlds.svelte';

  interface Props {
    world: string;
    title: string;
    about: string;
    /** The page that goes with this one. */
    beside: { path: string; title: string };
  }
  let { world, title, about, beside }: Props = $props();

  const worldTitle = $derived(worlds.all?.find(({ name }) => name === world)?.title ?? world);

  $effect(() => {
    document.title = `${title} · ${worldTitle} · Parlor`;
  });
</script>

<!-- The head of a page that looks back on what was said in a world. -->
<div>
  <p class="soft links"><a href={to.house(world)}>{worldTitle}</a> · <a href={beside.path}>{beside.title}</a></p>
  <h1 use:heading={world}>{title}</h1>
  <p class="soft">{about}</p>
</div>

<style>
  .links {
    margin-bottom: var(--s1);
    font-size: var(--text-s);
  }
  h1 {
    font-size: var(--text-xxl);
    font-weight: 400;
    letter-spacing: -0.015em;
  }
</style>
