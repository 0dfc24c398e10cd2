// Parses an answer incrementally while it is being written. Parts that later text can't change are
// parsed once and keep their object identity, so that they aren't rendered again. These are
// complete blocks, and the finished items and rows of a long list or table. An answer with tags is
// parsed as a whole, because an end tag can change the meaning of everything since its start.

import { type Block, type ReadBlock, readBlocks } from './blocks';
import { readHtml } from './html';
import { isTag, piecesOf, sourceOf } from './tags';

/** The lines of a table before its rows. */
const HEAD_LINES = 2;

export class GrowingText {
  /** The prefix of the text that is not parsed again, and its blocks. */
  #settled = '';
  #blocks: Block[] = [];
  /** The settled items or rows of the list or table that the rest begins with, and that table's head. */
  #begun: Block | null = null;
  #head = '';

  constructor(readonly read: (text: string) => ReadBlock[] = readBlocks) {}

  /**
   * Returns the blocks of `written`. This is fast if it begins with the text of the previous call.
   */
  blocksOf(written: string, isGrowing = false): Block[] {
    const pieces = piecesOf(written.replace(/\r\n?/g, '\n'), isGrowing);
    return pieces.some(isTag) ? readHtml(pieces) : this.#readMarkdown(sourceOf(pieces));
  }

  #readMarkdown(text: string): Block[] {
    if (!text.startsWith(this.#settled)) this.#forget();
    const rest = this.#head + text.slice(this.#settled.length);
    const read = this.read(rest);
    const blocks = read.map(({ block }, at) => (at === 0 ? joined(this.#begun, block) : block));
    const all = [...this.#blocks, ...blocks.filter((block) => block !== null)];
    this.#settle(text, rest, read, blocks);
    return all;
  }

  #forget(): void {
    this.#settled = this.#head = '';
    this.#blocks = [];
    this.#begun = null;
  }

  /**
   * Extends the settled prefix up to the last block, item or row whose start can no longer change.
   */
  #settle(text: string, rest: string, read: readonly ReadBlock[], blocks: readonly (Block | null)[]): void {
    const limit = lastSureStart(rest);
    const starts = startsOf(rest, read.map(({ source }) => source), 0, limit);
    const last = starts.findLastIndex((_, at) => blocks[at] !== null);
    const start = starts[last];
    const block = blocks[last];
    if (start === undefined || !block) return;
    const parts = read[last]?.parts ?? [];
    const partStarts = startsOf(rest, parts, start, limit);
    const headLines = block.kind === 'table' ? HEAD_LINES : 0;
    const isWithin = partStarts.length > headLines + 1;
    if (last === 0 && !isWithin) return;

    const end = isWithin ? (partStarts.at(-1) ?? start) : start;
    this.#settled = text.slice(0, text.length - (rest.length - end));
    this.#blocks.push(...blocks.slice(0, last).filter((one) => one !== null));
    this.#begun = isWithin ? withoutLast(block, parts.length - partStarts.length + 1) : null;
    this.#head = isWithin ? parts.slice(0, headLines).join('') : '';
  }
}

/**
 * What a line starts is certain only once it and the next line are complete, because the second
 * line can turn the first into a table header.
 */
function lastSureStart(text: string): number {
  const end = text.lastIndexOf('\n');
  return end > 0 ? text.lastIndexOf('\n', end - 1) : -1;
}

/**
 * Returns the offset of each of `sources`, from `from` up to `limit`. Stops early if the parser
 * altered a source.
 */
function startsOf(text: string, sources: readonly string[], from: number, limit: number): number[] {
  const starts: number[] = [];
  let at = from;
  for (const source of sources) {
    const isWithinLine = at > 0 && text[at - 1] !== '\n' && source.trim() !== '';
    if (at > limit || isWithinLine) break;
    starts.push(at);
    if (!text.startsWith(source, at)) break;
    at += source.length;
  }
  return starts;
}

function joined(begun: Block | null, block: Block | null): Block | null {
  if (begun?.kind === 'list' && block?.kind === 'list') return { ...block, items: [...begun.items, ...block.items] };
  if (begun?.kind === 'table' && block?.kind === 'table') return { ...begun, rows: [...begun.rows, ...block.rows] };
  return block;
}

function withoutLast(block: Block, count: number): Block {
  if (block.kind === 'list') return { ...block, items: block.items.slice(0, -count) };
  return block.kind === 'table' ? { ...block, rows: block.rows.slice(0, -count) } : block;
}
