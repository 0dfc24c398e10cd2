<script lang="ts">
  import { describe } from '../../lib/api/client';
  import { bundled, type BundledWorld } from '../../lib/bundled.svelte';
  import { worlds } from '../../lib/worlds.svelte';

  // One line above the stage of a server that has one world, from which the operator opens another.

  /** The world that is being opened. */
  let busy = $state<string | null>(null);
  let failure = $state<string | null>(null);

  bundled.watch();

  async function open({ name }: BundledWorld): Promise<void> {
    if (busy !== null) return;
    busy = name;
    failure = null;
    try {
      await bundled.open(name);
    } catch (error) {
      failure = describe(error);
    }
    busy = null;
  }
</script>

{#if worlds.isOperator && (bundled.all.length > 0 || !bundled.isKnown)}
  <!-- The strip is rendered before the list has loaded, so that the stage doesn't jump. -->
  <section class="strip" aria-label="More worlds">
    <span class="soft">Open another world:</span>
    {#each bundled.all as world (world.name)}
      <button type="button" data-stage={world.stage} title={world.about} aria-label="Open {world.title}" aria-busy={busy === world.name} onclick={() => open(world)}>{world.title}</button>
    {/each}
  </section>
{/if}
{#if failure}<p class="failure" role="alert">{failure}</p>{/if}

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
  .failure {
    padding: var(--s2) var(--gutter);
    font-size: var(--text-s);
  }
</style>
