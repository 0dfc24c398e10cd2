// Walks over parsed blocks and spans.

import type { Block, Span } from './blocks';

export const textOf = (spans: readonly Span[]): string => spans.map((span) => ('spans' in span ? textOf(span.spans) : span.text)).join('');

/** Applies `change` to the content of every paragraph, heading and cell. */
export function mapSpans(blocks: readonly Block[], change: (spans: Span[]) => Span[]): Block[] {
  return blocks.map((block) => {
    if ('spans' in block) return { ...block, spans: change(block.spans) };
    if ('blocks' in block) return { ...block, blocks: mapSpans(block.blocks, change) };
    if (block.kind === 'list') return { ...block, items: block.items.map((item) => ({ ...item, blocks: mapSpans(item.blocks, change) })) };
    return block.kind === 'table' ? { ...block, head: block.head.map(change), rows: block.rows.map((row) => row.map(change)) } : block;
  });
}
