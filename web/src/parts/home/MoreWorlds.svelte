<script lang="ts">
  import { describe } from '../../lib/api/client';
  import { bundled, type BundledWorld } from '../../lib/bundled.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import Backdrop from './Backdrop.svelte';

  /** `isStrip`: one line above the stage of a server that has one world. */
  let { isStrip = false }: { isStrip?: boolean } = $props();

  /** The world that is being opened or closed. */
  let busy = $state<string | null>(null);
  let failure = $state<string | null>(null);

  const mayOperate = $derived(worlds.all?.some((world) => world.mayOperate) ?? false);

  bundled.watch();

  async function turn({ name, open }: BundledWorld): Promise<void> {
    if (busy !== null) return;
    busy = name;
    failure = null;
    try {
      await (open ? bundled.close(name) : bundled.open(name));
    } catch (error) {
      failure = describe(error);
    }
    busy = null;
  }
</script>

{#if isStrip && mayOperate && (bundled.all.length > 0 || !bundled.isKnown)}
  <!-- The strip is rendered before the list has loaded, so that the stage doesn't jump. -->
  <section class="strip" aria-label="More worlds">
    <span class="soft">Open another world:</span>
    {#each bundled.all as world (world.name)}
      <button type="button" data-stage={world.stage} title={world.about} aria-label="Open {world.title}" aria-busy={busy === world.name} onclick={() => turn(world)}>{world.title}</button>
    {/each}
  </section>
{:else if !isStrip && bundled.all.length > 0}
  <section class="more" aria-labelledby="more-worlds">
    <h2 id="more-worlds">More worlds</h2>
    <p class="soft">They come with Parlor. Closing one deletes nothing.</p>
    <ul>
      {#each bundled.all as world (world.name)}
        <li data-stage={world.stage}>
          <div class="view"><Backdrop stage={world.stage} /></div>
          <div class="titles">
            <h3>{world.title}</h3>
            <p class="soft">{world.about}</p>
          </div>
          <button type="button" class="button" aria-label="{world.open ? 'Close' : 'Open'} {world.title}" aria-busy={busy === world.name} onclick={() => turn(world)}>{world.open ? 'Close' : 'Open'}</button>
        </li>
      {/each}
    </ul>
  </section>
{/if}
{#if failure}<p class="failure" class:inset={isStrip} role="alert">{failure}</p>{/if}

<style>
  .strip {
    position: relative;
    display: flex;
    align-items: center;
    gap: var(--s2);
    height: 2.25rem;
    padding-inline: var(--gutter);
    overflow-x: auto;
    border-bottom: 1px solid var(--line);
    font-size: var(--text-xs);
    white-space: nowrap;
  }
  .strip button {
    padding: 0.125rem var(--s3);
    background: var(--ground);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    color: var(--ink);
    font: inherit;
    font-weight: 500;
    cursor: pointer;
  }
  .strip button:hover {
    border-color: var(--brass);
  }
  [aria-busy='true'] {
    cursor: progress;
  }
  .more {
    padding-top: var(--s6);
  }
  h2 {
    font-size: var(--text-l);
  }
  .more .soft {
    font-size: var(--text-xs);
    line-height: 1.3;
  }
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 17rem), 1fr));
    gap: var(--s4);
    padding-top: var(--s3);
  }
  li {
    display: grid;
    grid-template: auto 1fr / minmax(0, 1fr) auto;
    align-items: center;
    overflow: hidden;
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  .view {
    position: relative;
    grid-column: 1 / -1;
    height: 3.5rem;
    background: var(--ground);
  }
  .titles {
    padding: var(--s2) var(--s3) var(--s3) var(--s4);
  }
  h3 {
    font-size: var(--text-m);
  }
  li .button {
    margin-right: var(--s4);
  }
  .failure {
    padding-block: var(--s2);
    font-size: var(--text-s);
  }
  .inset {
    padding-inline: var(--gutter);
  }
</style>
