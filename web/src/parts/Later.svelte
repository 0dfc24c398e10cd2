<script lang="ts" generics="Props extends object">
  import type { Component } from 'svelte';
  import Notice from './Notice.svelte';

  type Load = () => Promise<{ default: Component<Props> }>;

  /**
   * A part whose file is fetched when it is needed; it says so when the file doesn't come. `load` has to be the same
   * function for the same part: a new one makes the part anew. `as`: a whole page, a part of one, or what lies over it.
   */
  let { load, props, as = 'part' }: { load: Load; props: Props; as?: 'page' | 'part' | 'sheet' } = $props();

  const wanted = $derived(load);
  let loaded = $state.raw<{ by: Load; Part: Component<Props> | null } | null>(null);
  let isStillAway = $state(false);

  $effect(() => {
    const by = wanted;
    let isCurrent = true;
    const keep = (Part: Component<Props> | null): void => {
      if (isCurrent) loaded = { by, Part };
    };
    by().then(
      (file) => keep(file.default),
      () => keep(null),
    );
    return () => (isCurrent = false);
  });

  /** A browser never asks twice for a file that failed; and without a server it would show an error page of its own. */
  async function reload(): Promise<void> {
    const isThere = await fetch('/health').then(({ ok }) => ok, () => false);
    if (isThere) location.reload();
    else isStillAway = true;
  }
</script>

{#if loaded?.by !== wanted}
  {#if as !== 'sheet'}<p class="soft waiting" role="status">One moment …</p>{/if}
{:else if loaded.Part}
  <loaded.Part {...props} />
{:else}
  <div class:over={as === 'sheet'}>
    <Notice
      urgent
      level={as === 'page' ? 1 : 2}
      title={as === 'sheet' ? 'This can’t be opened' : 'This page can’t be loaded'}
      text={isStillAway ? 'The server is still away. Try again in a moment.' : 'The server can’t be reached, or it was updated since this page was opened.'}
      action="Load again"
      onaction={reload}
    />
  </div>
{/if}

<style>
  .over {
    position: fixed;
    inset: auto var(--s4) calc(var(--bar) + var(--s4)) auto;
    z-index: 31;
    width: min(26rem, 100vw - 2 * var(--s4));
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    box-shadow: var(--shadow);
  }
</style>
