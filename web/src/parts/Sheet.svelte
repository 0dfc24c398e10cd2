<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import { Dialog } from 'bits-ui';
  import { onMount, type Snippet, untrack } from 'svelte';
  import { router } from '../lib/router.svelte';
  import { TypedTexts } from '../lib/typed';

  interface Props {
    title: string;
    about: string;
    /** Asked before the button, Escape or a click outside closes it. Back always closes it. */
    mayClose?: () => Promise<boolean>;
    onclose: () => void;
    head?: Snippet;
    children: Snippet;
  }
  let { title, about, mayClose, onclose, head, children }: Props = $props();

  const typed = new TypedTexts(untrack(() => title));
  let isRestored = $state(false);

  function close(): void {
    typed.keep();
    onclose();
  }

  async function dismiss(): Promise<void> {
    if (mayClose === undefined || (await mayClose())) close();
  }

  onMount(() => router.addSheet(close));
</script>

<Dialog.Root bind:open={() => true, dismiss}>
  <Dialog.Portal>
    <Dialog.Overlay class="sheet-overlay" />
    <Dialog.Content class="sheet" preventScroll={false}>
      <div class="sheet-head">
        {@render head?.()}
        <div class="sheet-titles">
          <Dialog.Title level={2} class="sheet-title">{title}</Dialog.Title>
          <Dialog.Description class="soft sheet-about">{about}</Dialog.Description>
        </div>
        <Dialog.Close class="icon-button" aria-label="Close"><X size={20} aria-hidden="true" /></Dialog.Close>
      </div>
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="sheet-body" tabindex="0" role="region" aria-label={title} {@attach (body) => typed.watch(body, () => (isRestored = true))}>
        {#if isRestored}<p class="soft sheet-restored" role="status">What you had typed is still here, and is not saved yet.</p>{/if}
        {@render children()}
      </div>
    </Dialog.Content>
  </Dialog.Portal>
</Dialog.Root>

<style>
  :global {
    .sheet-overlay {
      position: fixed;
      inset: 0;
      z-index: 30;
      background: #06100c80;
    }
    .sheet {
      position: fixed;
      inset: 0 0 0 auto;
      z-index: 31;
      display: grid;
      grid-template-rows: auto minmax(0, 1fr);
      width: min(34rem, 100vw);
      background: var(--panel);
      border-left: 1px solid var(--line);
      box-shadow: var(--shadow);
      outline: none;
      animation: sheet-in var(--calm) var(--ease);
    }
    @keyframes sheet-in {
      from {
        transform: translateX(2rem);
        opacity: 0;
      }
    }
    .sheet-head {
      display: flex;
      align-items: center;
      gap: var(--s4);
      padding: var(--s4) var(--s4) var(--s4) var(--s5);
      border-bottom: 1px solid var(--line);
    }
    .sheet-titles {
      flex: 1;
      min-width: 0;
    }
    .sheet-title {
      font-size: var(--text-l);
      font-weight: 500;
      line-height: 1.2;
      overflow-wrap: anywhere;
    }
    .sheet-about {
      font-size: var(--text-s);
    }
    .sheet-body {
      position: relative;
      overflow-y: auto;
      overscroll-behavior: contain;
      padding: var(--s5);
    }
    .sheet-restored {
      margin-bottom: var(--s3);
    }
    .sheet-body:focus-visible {
      outline-offset: -3px;
    }
    @media (max-width: 46rem) {
      .sheet {
        inset: 3.5rem 0 0;
        width: 100vw;
        border-left: 0;
        border-top: 1px solid var(--line);
        border-radius: var(--round-m) var(--round-m) 0 0;
      }
      .sheet-body {
        padding: var(--s4);
      }
    }
  }
</style>
