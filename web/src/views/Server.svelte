<script lang="ts">
  import { heading } from '../lib/heading';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import Later from '../parts/Later.svelte';
  import ConnectButton from '../parts/model/ConnectButton.svelte';
  import Notice from '../parts/Notice.svelte';
  import WhoIsHere from '../parts/you/WhoIsHere.svelte';

  // Everything that the operator does for the whole server, whichever worlds run.

  const newWorld = () => import('./NewWorld.svelte');
  const editWorld = () => import('./EditWorld.svelte');

  const route = $derived(router.route);
  const models = $derived([...new Set(worlds.all?.flatMap(({ model }) => model ?? []))]);

  // The editor's pages have titles of their own.
  $effect(() => {
    if (route.view === 'server') document.title = 'Server · Parlor';
  });
</script>

<WhoIsHere>
  {#if !worlds.isOperator}
    <Notice level={1} title="This page is for whoever runs the server" text="Open it on the server’s own machine, or sign in as an administrator." />
  {:else if route.view === 'new-world'}
    <Later load={newWorld} props={{}} as="page" />
  {:else if route.view === 'edit-world'}
    <Later load={editWorld} props={{ world: route.world }} as="page" />
  {:else}
    <div class="page">
      <h1 class="page-title" {@attach heading()}>This server</h1>
      <div class="pair">
        <section aria-labelledby="model-title">
          <h2 id="model-title">Language model</h2>
          <p class="soft">{models.length > 0 ? `The characters speak through ${models.join(', ')}.` : 'The characters speak scripted lines.'}</p>
          <ConnectButton hasModel={models.length > 0} />
        </section>
        <section aria-labelledby="operations-title">
          <h2 id="operations-title">How it is doing</h2>
          <p class="soft">Queues, roles, storage, and what the model costs.</p>
          <a class="button small" href={to.ops()}>Operations</a>
        </section>
        <section aria-labelledby="reach-title">
          <h2 id="reach-title">Letting others in</h2>
          <p class="soft">
            By default only this machine can reach the server. On a network that you trust, start it with <code>--listen 0.0.0.0:{location.port || 80}</code>.
            Everybody there can then use it, unencrypted, so use a VPN over the internet. Behind a proxy or a tunnel, put its address into the setting <code>public_url</code>.
          </p>
        </section>
        <section aria-labelledby="terminal-title">
          <h2 id="terminal-title">In the terminal</h2>
          <p class="soft">
            <code>parlor account</code> makes accounts and codes for signing up, sets a forgotten password, and suspends somebody. <code>parlor doctor</code> says
            what is wrong and how to fix it.
          </p>
        </section>
      </div>
      <p>The worlds are on <a href={to.home()}>Home</a>. A world’s About tab leads to its editor, and closes it.</p>
    </div>
  {/if}
</WhoIsHere>

<style>
  .page {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s5);
    max-width: 66rem;
  }
  .pair {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 20rem), 1fr));
    gap: var(--s5);
  }
  section {
    display: grid;
    justify-items: start;
    align-content: start;
    gap: var(--s2);
    overflow-wrap: anywhere;
  }
  h2 {
    font-size: var(--text-l);
  }
</style>
