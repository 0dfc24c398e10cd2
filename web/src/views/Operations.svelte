<script lang="ts">
  import { describe } from '../lib/api/client';
  import { perSecond } from '../lib/figures';
  import { OperationsState } from '../lib/operations/operations.svelte';
  import { count, names, plural } from '../lib/format';
  import { heading } from '../lib/heading';
  import { router } from '../lib/router.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import ConnectButton from '../parts/model/ConnectButton.svelte';
  import DeadLetters from '../parts/operations/DeadLetters.svelte';
  import Faults from '../parts/operations/Faults.svelte';
  import Inboxes from '../parts/operations/Inboxes.svelte';
  import Roles from '../parts/operations/Roles.svelte';
  import Storage from '../parts/operations/Storage.svelte';
  import Usage from '../parts/operations/Usage.svelte';

  const desk = new OperationsState();
  document.title = 'Operations · Parlor';
  $effect(() => {
    desk.open();
    return () => desk.close();
  });
  $effect(() => desk.narrow(router.query.get('world') ?? '', router.query.get('inbox') ?? ''));

  /** The titles of the worlds that the viewer may not enter. */
  const hidden = $derived(worlds.all?.filter((world) => !desk.worlds.includes(world)).map(({ title }) => title) ?? []);
  const isAllHidden = $derived(hidden.length > 0 && desk.worlds.length === 0);
  const stats = $derived(desk.stats);
  const figures = $derived(
    stats === null
      ? []
      : [
          ['messages a second', perSecond(stats.messagesPerSecondOver10s)],
          ['conversations going on', count(stats.conversationsActive)],
          ['waiting to be sent', count(stats.outboxDepth)],
          ['watching live', count(stats.liveViewers)],
          ...(stats.messagesLost ? [['messages lost', count(stats.messagesLost)]] : []),
        ],
  );
</script>

<div class="page">
  <div class="head">
    <h1 {@attach heading()}>Operations</h1>
    <p class="soft state" role="status">
      {#if desk.lost}Not updating: {desk.lost}{:else if desk.at}Updates every {plural(desk.everySeconds, 'second')}{/if}
    </p>
    <ConnectButton hasModel={worlds.all?.some(({ model }) => model !== null) ?? false} />
  </div>
  <dl class="figures">
    {#each figures as [name, value] (name)}
      <div><dd class="figure">{value}</dd><dt class="soft">{name}</dt></div>
    {/each}
  </dl>
  {#if hidden.length > 0}
    <p class="soft">
      Only administrators see the inboxes and dead letters of {names(hidden)}. Create one on the server with
      <code>parlor account create NAME --admin</code>, and sign in.
    </p>
  {/if}
  <Faults mayOperate={desk.worlds.some(({ mayOperate }) => mayOperate)} />
  {#if !isAllHidden}<Inboxes list={desk.inboxes} more={desk.more} history={desk.history} error={desk.errors.inboxes} />{/if}
  <Roles list={desk.roles} error={desk.errors.roles} onset={(id, action) => desk.setRole(id, action).catch((e) => Promise.reject(new Error(describe(e))))} />
  {#if !isAllHidden}<DeadLetters worlds={desk.worlds} />{/if}
  <Storage />
  <Usage />
</div>

<style>
  .page {
    max-width: 90rem;
    margin-inline: auto;
    padding: var(--s5) clamp(var(--s3), 2vw, var(--s6)) var(--s7);
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s6);
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    justify-content: space-between;
    gap: var(--s2) var(--s5);
  }
  h1 {
    font-size: var(--text-xxl);
    font-weight: 400;
    letter-spacing: -0.015em;
  }
  .state {
    margin-left: auto;
    font-size: var(--text-s);
  }
  .figures {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(9rem, 1fr));
    border-block: 1px solid var(--line-strong);
    min-height: 5.5rem;
  }
  .figures div {
    padding: var(--s3) var(--s4) var(--s3) 0;
  }
  dd {
    font-size: var(--text-xl);
    line-height: 1.2;
  }
  dt {
    font-size: var(--text-s);
  }
  .page :global(h2) {
    font-size: var(--text-l);
    margin-bottom: var(--s3);
  }
  .page :global(table) {
    width: 100%;
    border-collapse: collapse;
    font-size: var(--text-s);
  }
  .page :global(th) {
    text-align: left;
    font-weight: 500;
    color: var(--ink-soft);
  }
  .page :global(:is(th, td)) {
    padding: var(--s2) var(--s4) var(--s2) 0;
    border-bottom: 1px solid var(--line);
    vertical-align: middle;
  }
  .page :global(.num) {
    text-align: right;
    font-variant-numeric: tabular-nums;
  }
  .page :global(.wide) {
    position: relative;
    overflow-x: auto;
  }
</style>
