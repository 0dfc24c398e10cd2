// Parses a run of Markdown that has HTML elements in it. A placeholder stands for each element meanwhile, so that
// emphasis, list items and table cells can contain elements.

import { type Block, readInline, readUnindented, type Span } from './blocks';
import { mapSpans, textOf } from './walk';

/** A Unicode noncharacter. The angle brackets around it make Markdown treat the placeholder as it would a tag. */
const MARK = '\uFDD2';
const PLACEHOLDER = /<\uFDD2(\d+)>/;

/** Removes the indentation that all lines share. The first line follows a tag, so it doesn't count. */
function dedent(text: string): string {
  const shared = (text.match(/\n[ \t]*(?=\S)/g) ?? []).reduce((least, { length }) => Math.min(least, length - 1), text.length);
  return text.replace(/\n([ \t]+)/g, (_, indent: string) => `\n${indent.slice(shared)}`).trim();
}

export class MarkdownRun {
  #source = '';
  readonly #elements: Span[][] = [];

  addText(text: string): void {
    this.#source += text.replaceAll(MARK, '');
  }

  addElement(spans: Span[]): void {
    this.#source += `<${MARK}${this.#elements.length}>`;
    this.#elements.push(spans);
  }

  /** Adds an element on a line of its own. */
  addLine(spans: Span[]): void {
    this.#source = `${this.#source.trimEnd()}\n`;
    this.addElement(spans);
    this.#source += '\n';
  }

  trim(): this {
    this.#source = this.#source.trim();
    return this;
  }

  toSpans(): Span[] {
    return this.#filled(readInline(this.#source));
  }

  toBlocks(): Block[] {
    const blocks = mapSpans(readUnindented(dedent(this.#source)), (spans) => trimmed(this.#filled(spans)));
    return blocks
      .map((block) => (block.kind === 'code' ? { ...block, text: textOf(this.#split(block.text)) } : block))
      .filter((block) => block.kind !== 'paragraph' || textOf(block.spans).trim() !== '');
  }

  #filled(spans: readonly Span[]): Span[] {
    return spans.flatMap((span) => {
      if ('spans' in span) return { ...span, spans: this.#filled(span.spans) };
      return span.kind === 'code' ? { ...span, text: textOf(this.#split(span.text)) } : this.#split(span.text.replace(/\n[ \t]+/g, '\n'));
    });
  }

  #split(source: string): Span[] {
    const parts = source.split(PLACEHOLDER).map((text, at): Span[] => (at % 2 === 0 ? [{ kind: 'text', text }] : (this.#elements[Number(text)] ?? [])));
    return parts.flat().filter((span) => span.kind !== 'text' || span.text !== '');
  }
}

/** Paragraphs keep their white space, so the indentation of the source would show at their start. */
function trimmed(spans: readonly Span[]): Span[] {
  return spans.map((span, at) => {
    if (at > 0 || span.kind === 'code') return span;
    return 'spans' in span ? { ...span, spans: trimmed(span.spans) } : { ...span, text: span.text.replace(/^[ \t\n]+/, '') };
  });
}
