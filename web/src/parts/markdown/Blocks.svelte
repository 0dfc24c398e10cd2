<script lang="ts">
  import type { Block, Item, Row } from '../../lib/markdown/blocks';
  import type { Folds } from '../../lib/markdown/folds';
  import Code from './Code.svelte';
  import Details from './Details.svelte';
  import Spans from './Spans.svelte';

  /** `tabindex` is applied to every focusable element in the blocks. */
  let { blocks, folds, tabindex }: { blocks: readonly Block[]; folds: Folds; tabindex: number } = $props();

  /**
   * Items that repeat the first item's number are numbered automatically. Others keep their own
   * number, as in a countdown.
   */
  const valueOf = (item: Item, first: number | null): number | null => (item.number === first ? null : item.number);
</script>

{#snippet list(items: readonly Item[], path: string)}
  {const first = $derived(items[0]?.number ?? null)}
  <svelte:element this={first === null ? 'ul' : 'ol'} start={first} style:--digits={String(items.at(-1)?.number ?? 0).length}>
    {#each items as item, at}<li dir="auto" value={valueOf(item, first)}>{@render all(item.blocks, `${path}/${at}`)}</li>{/each}
  </svelte:element>
{/snippet}

{#snippet row(cells: Row, tag: 'th' | 'td', align: readonly (string | null)[])}
  <tr>
    {#each cells as spans, at}
      <svelte:element this={spans.length > 0 ? tag : 'td'} style:text-align={align[at]}><Spans {spans} {tabindex} /></svelte:element>
    {/each}
  </tr>
{/snippet}

<!--
  A list item or quote takes its direction from its first words, but ignores elements that have
  their own `dir`.
-->
{#snippet all(parts: readonly Block[], parent: string, dir?: 'auto')}
  {#each parts as block, at}
    {const path = $derived(`${parent}/${at}`)}
    {at > 0 ? '\n\n' : ''}{#if block.kind === 'paragraph'}
      <p {dir}><Spans spans={block.spans} {tabindex} /></p>
    {:else if block.kind === 'heading'}
      <!--
        Always an h2, whatever its size, so that it is directly below the talk's title in the page's
        outline.
      -->
      <h2 {dir} data-depth={block.depth}><Spans spans={block.spans} {tabindex} /></h2>
    {:else if block.kind === 'code'}
      <Code language={block.language} text={block.text} {tabindex} />
    {:else if block.kind === 'quote'}
      <blockquote dir="auto">{@render all(block.blocks, path)}</blockquote>
    {:else if block.kind === 'centred'}
      <div class="centred">{@render all(block.blocks, path, dir)}</div>
    {:else if block.kind === 'fold'}
      <Details summary={block.summary} isOpen={folds.get(path) ?? block.isOpen} onchange={(isOpen) => folds.set(path, isOpen)} {tabindex}>
        {@render all(block.blocks, path, 'auto')}
      </Details>
    {:else if block.kind === 'list'}
      {@render list(block.items, path)}
    {:else if block.kind === 'table'}
      <!-- A region that scrolls must be reachable by keyboard. -->
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="wide" dir="auto" {tabindex}>
        <table>
          {#if block.head.length > 0}<thead>{@render row(block.head, 'th', block.align)}</thead>{/if}
          <tbody>{#each block.rows as cells}{@render row(cells, 'td', block.align)}{/each}</tbody>
        </table>
      </div>
    {:else}
      <hr />
    {/if}
  {/each}
{/snippet}

<div class="blocks">{@render all(blocks, '', 'auto')}</div>

<style>
  .blocks {
    white-space: normal;
    unicode-bidi: isolate;
  }
  :is(.blocks, .centred, blockquote) > :global(* + *) {
    margin-top: 0.6em;
  }
  li > :global(* + *),
  li + li {
    margin-top: 0.2em;
  }
  p,
  h2,
  th,
  td {
    unicode-bidi: plaintext;
  }
  p {
    white-space: pre-wrap;
  }
  h2 {
    font-size: 1em;
    font-weight: 600;
    line-height: 1.25;
  }
  h2[data-depth='1'] {
    font-size: 1.3em;
  }
  h2[data-depth='2'] {
    font-size: 1.15em;
  }
  .blocks ul {
    list-style: disc;
  }
  .blocks ul ul {
    list-style: circle;
  }
  .blocks ol {
    list-style: decimal;
  }
  li {
    margin-inline-start: calc(0.75em + var(--digits) * 0.55em);
  }
  blockquote {
    margin: 0;
    padding-inline-start: var(--s3);
    border-inline-start: 2px solid color-mix(in srgb, currentColor 30%, transparent);
  }
  hr {
    margin-bottom: 0;
    border: 0;
    border-top: 1px solid color-mix(in srgb, currentColor 25%, transparent);
  }
  .centred {
    text-align: center;
  }
  .wide {
    overflow-x: auto;
    scrollbar-width: thin;
  }
  /* The table scrolls instead of breaking words. */
  table {
    border-collapse: collapse;
    font-size: 0.9em;
    overflow-wrap: normal;
  }
  th,
  td {
    padding: var(--s1) var(--s2);
    border: 1px solid color-mix(in srgb, currentColor 20%, transparent);
    text-align: start;
    vertical-align: top;
    white-space: pre-line;
  }
  th {
    background: color-mix(in srgb, currentColor 5%, transparent);
    font-weight: 600;
  }
</style>
