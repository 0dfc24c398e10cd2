<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { Answer } from '../../lib/api/answer.svelte';
  import { ask, client, describe } from '../../lib/api/client';
  import { bundled } from '../../lib/bundled.svelte';
  import { editorPath, newWorldPath } from '../../lib/editor/paths';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { worlds } from '../../lib/worlds.svelte';

  /** The worlds of the server on Home. An operator also sees the closed ones. `withoutOpen`: Home shows the open ones as windows. */
  let { withoutOpen = false }: { withoutOpen?: boolean } = $props();

  /** The world that is being opened. */
  let busy = $state<string | null>(null);
  let failure = $state<string | null>(null);

  const files = new Answer(() => (worlds.isOperator && worlds.all ? ask(client.GET('/api/world-files')) : null), { keeps: true });
  /** Opening a world doesn't move it. A closed one whose file has a mistake is known by that file alone. */
  const listed = $derived.by(() => {
    const open = worlds.all ?? [];
    // A mystery is the best thing to do without a model, so it comes before the other worlds that can be opened.
    const mysteries = bundled.all.filter(({ stage, own }) => stage === 'case' && !own);
    const all = [...open.filter(({ opened }) => !opened), ...mysteries, ...bundled.all, ...open, ...(files.value?.items ?? [])];
    return all.filter(({ name }, index) => all.findIndex((first) => first.name === name) === index && !(withoutOpen && worlds.named(name)));
  });

  bundled.watch();

  async function enter(name: string): Promise<void> {
    if (busy !== null) return;
    busy = name;
    failure = null;
    try {
      await bundled.open(name);
      router.go(to.world(name));
    } catch (error) {
      failure = describe(error);
    }
    busy = null;
  }
</script>

<!-- For an operator it is rendered before the list has loaded, so that the stage doesn't jump. -->
{#if worlds.isOperator || (listed.length > 1 && !withoutOpen)}
  <nav class={{ below: withoutOpen }} aria-label={withoutOpen ? 'More worlds' : 'Worlds'}>
    {#each listed as world (world.name)}
      {const { name } = $derived(world)}
      {const title = $derived('stage' in world && world.stage === 'case' ? `${world.title}, a mystery` : world.title)}
      {const look = $derived({ 'data-stage': 'stage' in world ? world.stage : 'table', title: 'about' in world ? world.about : undefined })}
      {#if files.value?.items.some((file) => file.name === name && file.problem)}
        <a {...look} href={worlds.named(name) ? to.about(name) : editorPath(name)}>{title}: its file has a mistake</a>
      {:else if worlds.named(name)}
        <a {...look} href={to.world(name)} aria-current={name === worlds.front?.name ? 'page' : undefined}>{title}</a>
      {:else}
        <button type="button" {...look} aria-label="Open {title}" aria-busy={busy === name} onclick={() => enter(name)}>{title}</button>
      {/if}
    {/each}
    {#if files.value?.canCreate}<a class="new" href={newWorldPath()}><Plus size={14} aria-hidden="true" />New world</a>{/if}
  </nav>
{/if}
{#if failure}<p class="failure" role="alert">{failure}</p>{/if}

<style>
  nav {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s1) var(--s2);
    min-height: 2.5rem;
    padding: 0.3125rem var(--gutter);
    border-bottom: 1px solid var(--line);
    font-size: var(--text-s);
  }
  .below {
    padding: var(--s5) 0 0;
    border: 0;
    font-size: var(--text-m);
  }
  nav > * {
    display: flex;
    align-items: center;
    gap: var(--s1);
    padding: 0.125rem var(--s3);
    background: var(--ground);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-m);
    font-weight: 500;
    text-decoration: none;
    overflow-wrap: anywhere;
  }
  nav > button,
  nav > .new {
    background: none;
    border-style: dashed;
  }
  nav > :hover,
  nav > [aria-current] {
    border-color: var(--brass);
    box-shadow: inset 0 0 0 1px var(--brass);
  }
  [aria-busy='true'] {
    cursor: progress;
  }
  .failure {
    padding: var(--s2) var(--gutter);
    font-size: var(--text-s);
  }
  @media (width <= 46rem) {
    nav:not(.below) {
      gap: var(--s1);
      font-size: var(--text-xs);
      flex-wrap: nowrap;
      overflow-x: auto;
    }
    nav > * {
      flex: none;
    }
  }
</style>
