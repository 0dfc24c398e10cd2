<script lang="ts">
  import Image from '@lucide/svelte/icons/image';
  import type { Span } from '../../lib/markdown/blocks';

  /** `tabindex` is applied to its links. */
  let { spans, tabindex }: { spans: readonly Span[]; tabindex?: number | undefined } = $props();
</script>

<!-- There must be no whitespace between the parts, because it would be rendered. -->
{#snippet all(parts: readonly Span[])}
  {#each parts as span}
    {#if span.kind === 'text'}
      {span.text}
    {:else if span.kind === 'code'}
      <code dir="ltr">{span.text}</code>
    {:else if span.kind === 'link'}
      <a href={span.href} title={span.title} target="_blank" rel="noopener noreferrer" {tabindex}
        >{#if span.isPicture}<Image size="1em" role="img" aria-label="Picture:" />{/if}{@render all(span.spans)}</a
      >
    {:else}
      <svelte:element this={span.kind}>{@render all(span.spans)}</svelte:element>
    {/if}
  {/each}
{/snippet}

{@render all(spans)}

<style>
  em {
    font-style: italic;
    color: color-mix(in srgb, currentColor 78%, transparent);
  }
  /* Nested emphasis is not made paler again, which would be unreadable. */
  em em {
    color: inherit;
  }
  sub,
  sup {
    line-height: 0;
  }
  code {
    padding: 0.1em 0.3em;
    border-radius: var(--round-s);
    background: color-mix(in srgb, currentColor 8%, transparent);
    font: 0.8em var(--mono);
  }
  a {
    text-decoration-color: currentColor;
  }
  a :global(svg) {
    margin-inline-end: 0.25em;
    vertical-align: -0.125em;
  }
</style>
