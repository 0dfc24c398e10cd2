<script lang="ts" generics="Props extends object">
  import type { Component } from 'svelte';
  import Notice from './Notice.svelte';

  type Load = () => Promise<{ default: Component<Props> }>;

  /**
   * A lazily loaded component, which shows a message if its file fails to load. `load` must be the same function for
   * the same component: a new function recreates it. `as`: a whole page, part of a page, or an overlay.
   */
  let { load, props, as = 'part' }: { load: Load; props: Props; as?: 'page' | 'part' | 'sheet' } = $props();

  const wanted = $derived(load);
  let loaded = $state.raw<{ by: Load; Part: Component<Props> | null } | null>(null);
  let isStillUnreachable = $state(false);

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

  /** A browser never retries a file that failed, and with the server down a reload would show its own error page. */
  async function reload(): Promise<void> {
    const isReachable = await fetch('/health').then(({ ok }) => ok, () => false);
    if (isReachable) location.reload();
    else isStillUnreachable = true;
  }
</script>

{#if loaded?.by !== wanted}
  {#if as !== 'sheet'}<p class="soft waiting" role="status">One moment …</p>{/if}
{:else if loaded.Part}
  <loaded.Part {...props} />
{:else}
  <div class={{ over: as === 'sheet' }}>
    <Notice
      urgent
      level={as === 'page' ? 1 : 2}
      title={as === 'sheet' ? 'This can’t be opened' : 'This page can’t be loaded'}
      text={isStillUnreachable ? 'The server is still unreachable. Try again in a moment.' : 'The server can’t be reached, or it was updated since this page was opened.'}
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
