<script lang="ts">
  import type { Snippet } from 'svelte';
  import { heading } from '../lib/heading';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';

  interface Props {
    title: string;
    text: string;
    /** The next step; `children` are further options. A whole page with no next step links to the home page. */
    action?: string;
    onaction?: () => void;
    children?: Snippet;
    /** The heading level: 1 if the notice is all that the page shows. */
    level?: 1 | 2 | 3;
    urgent?: boolean;
  }
  let { title, text, action, onaction, children, level = 2, urgent = false }: Props = $props();

  $effect(() => {
    if (level !== 1) return;
    const [before, own] = [document.title, `${title} · Parlor`];
    document.title = own;
    return () => {
      if (document.title === own) document.title = before;
    };
  });
</script>

<div class={['notice', { whole: level === 1 }]} role={urgent ? 'alert' : undefined}>
  {#if level < 3}
    <!-- A table for two under a lamp, and nobody at it. -->
    <svg viewBox="0 0 240 150" aria-hidden="true">
      <path class="light" d="M104 40 62 138h116l-42-98Z" />
      <path d="M120 0v20M10 138h220M120 100v34M104 138c4-6 28-6 32 0M42 138l4-30h30l4 30M46 108l-6-44c0-6 8-6 9 0l5 44M198 138l-4-30h-30l-4 30M194 108l6-44c0-6-8-6-9 0l-5 44" />
      <path class="brass" d="M102 40c0-27 36-27 36 0Z" />
      <path class="marble" d="M84 94h72a3 3 0 0 1 0 6H84a3 3 0 0 1 0-6ZM100 84h14v3a7 7 0 0 1-14 0Z" />
      <path class="plush" d="M44 103h32a3 3 0 0 1 0 6H44ZM196 103h-32a3 3 0 0 0 0 6h32Z" />
      <path d="M114 86c5 0 5 5-1 5M107 79c-3-4 3-5 0-9" />
    </svg>
  {/if}
  {#if level === 1}<h1 {@attach heading()} class="title">{title}</h1>{:else}<svelte:element this={`h${level}`} class="title">{title}</svelte:element>{/if}
  <p class="soft">{text}</p>
  <div class="ways">
    {#if action && onaction}<button type="button" class="button primary" onclick={onaction}>{action}</button>{/if}
    {@render children?.()}
    {#if level === 1 && !children && !action && router.route.view !== 'home'}<a class="button primary" href={to.home()}>See what is going on</a>{/if}
  </div>
</div>

<style>
  .notice {
    display: grid;
    justify-items: center;
    align-content: start;
    gap: var(--s2);
    width: 100%;
    max-width: 34rem;
    margin-inline: auto;
    padding: var(--s6) var(--s4);
    text-align: center;
    text-wrap: pretty;
  }
  .whole {
    padding-top: clamp(var(--s6), 12svh, 10rem);
  }
  svg {
    width: 9rem;
    margin-bottom: var(--s3);
    fill: none;
    stroke: var(--ink-soft);
    stroke-width: 1.6;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .whole svg {
    width: min(18rem, 70%);
  }
  .light {
    fill: var(--glow);
    stroke: none;
    opacity: 0.3;
  }
  .brass {
    fill: var(--brass-bright);
  }
  .marble {
    fill: var(--marble);
  }
  .plush {
    fill: var(--velvet);
  }
  .title {
    font-size: var(--text-l);
  }
  .whole .title {
    font-size: var(--text-xl);
  }
  .ways {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: var(--s2);
    margin-top: var(--s3);
  }
</style>
