// Parses Markdown with `marked` into the blocks that the page renders. Tags are left to `html.ts`,
// and unsupported syntax stays as it was written.

import { Lexer, type MarkedToken, type Token, Tokenizer, type Tokens } from 'marked';
import { hideArithmetic, showArithmetic } from './arithmetic';
import { decodeEntities } from './entities';

/** Each is the name of the element that renders it. */
export type Style = 'em' | 'strong' | 'del' | 'u' | 'small' | 'sub' | 'sup';

export type Span =
  | { kind: 'text'; text: string }
  | { kind: 'code'; text: string }
  | { kind: Style; spans: Span[] }
  | { kind: 'link'; href: string; title: string | null; isPicture: boolean; spans: Span[] };

export interface Item {
  /** The number as written, or null in a bulleted list. */
  number: number | null;
  blocks: Block[];
}

export type Row = Span[][];

export type Block =
  | { kind: 'paragraph'; spans: Span[] }
  | { kind: 'heading'; depth: number; spans: Span[] }
  | { kind: 'code'; language: string; text: string }
  | { kind: 'quote'; blocks: Block[] }
  | { kind: 'centred'; blocks: Block[] }
  | { kind: 'fold'; summary: Span[]; isOpen: boolean; blocks: Block[] }
  | { kind: 'list'; items: Item[] }
  | { kind: 'table'; align: Tokens.Table['align']; head: Row; rows: Row[] }
  | { kind: 'rule' };

/** A block and the source text that it was parsed from. `block` is null for blank lines. */
export interface ReadBlock {
  block: Block | null;
  source: string;
  /** The source of each item of a list, or of each line of a table. */
  parts: string[];
}

/** Deeper nesting would leave no room for the words, so it is shown as written. */
const DEPTH_MAX = 12;
const SCHEMES = ['http:', 'https:', 'mailto:'];

/**
 * Treats HTML as plain text. The same goes for link definitions (`[1]: address`), which would
 * otherwise vanish and change blocks that are already rendered.
 */
class WithoutHtml extends Tokenizer {
  override html = () => undefined;
  override tag = () => undefined;
  override def = () => undefined;
  // Models write `---` directly below prose as a divider, not to make a heading of it.
  override lheading = () => undefined;
}

class WithoutIndentedCode extends WithoutHtml {
  override code = () => undefined;
}

const newLexer = (tokenizer = new WithoutHtml()): Lexer => new Lexer({ gfm: true, tokenizer });
const asWritten = (text: string): Span => ({ kind: 'text', text: showArithmetic(text) });
const known = (tokens: Token[]): MarkedToken[] => tokens as MarkedToken[];

/** Parses a text whose line endings have been normalised to `\n`. */
export function readBlocks(text: string, lexer = newLexer()): ReadBlock[] {
  try {
    return known(lexer.lex(hideArithmetic(text))).map((token) => ({
      block: blockOf(token, 0),
      source: showArithmetic(token.raw),
      parts: partsOf(token).map(showArithmetic),
    }));
  } catch {
    // Markup that is nested thousands of levels deep overflows the stack.
    return [{ block: { kind: 'paragraph', spans: [asWritten(text)] }, source: text, parts: [] }];
  }
}

/** Parses Markdown between tags, where indentation doesn't mean code. */
export const readUnindented = (text: string): Block[] => readBlocks(text, newLexer(new WithoutIndentedCode())).flatMap(({ block }) => block ?? []);

/** Parses Markdown in a place that can't hold blocks. */
export function readInline(text: string): Span[] {
  try {
    return spansOf(newLexer().inlineTokens(hideArithmetic(text)));
  } catch {
    // The stack overflowed, as in `readBlocks`.
    return [asWritten(text)];
  }
}

/**
 * Parses a person's line. Every character stays as typed, except the asterisks around *actions* and
 * **stress**.
 */
export function readTyped(text: string): Span[] {
  const typed = (tokens: Token[], depth: number): Span[] =>
    known(tokens).map((token) =>
      (token.type === 'em' || token.type === 'strong') && token.raw.startsWith('*') && depth < DEPTH_MAX
        ? { kind: token.type, spans: typed(token.tokens, depth + 1) }
        : asWritten(token.raw),
    );
  // Parse each line separately, so that asterisks far apart are not mistaken for a pair.
  return text.split(/(\n+)/).flatMap((line) => (line.includes('*') ? typed(newLexer().inlineTokens(hideArithmetic(line)), 0) : asWritten(line)));
}

function partsOf(token: MarkedToken): string[] {
  if (token.type === 'list') return token.items.map(({ raw }) => raw);
  return token.type === 'table' ? token.raw.split(/(?<=\n)/).filter((line) => line.trim() !== '') : [];
}

const blocksOf = (tokens: Token[], depth: number): Block[] => known(tokens).flatMap((token) => blockOf(token, depth) ?? []);

function blockOf(token: MarkedToken, depth: number): Block | null {
  if (token.type === 'space' || token.type === 'checkbox') return null;
  if (depth >= DEPTH_MAX) return { kind: 'paragraph', spans: [asWritten(token.raw)] };
  switch (token.type) {
    case 'heading':
      return { kind: 'heading', depth: token.depth, spans: spansOf(token.tokens) };
    case 'code':
      return { kind: 'code', language: showArithmetic(token.lang ?? ''), text: showArithmetic(token.text) };
    case 'blockquote':
      return { kind: 'quote', blocks: blocksOf(token.tokens, depth + 1) };
    case 'list':
      return { kind: 'list', items: token.items.map((item) => itemOf(item, depth + 1)) };
    case 'table':
      return tableOf(token);
    case 'hr':
      return { kind: 'rule' };
    case 'paragraph':
    case 'text':
      return { kind: 'paragraph', spans: spansOf(token.tokens ?? [token]) };
    default:
      return { kind: 'paragraph', spans: [asWritten(token.raw)] };
  }
}

function itemOf({ raw, tokens, task, checked }: Tokens.ListItem, depth: number): Item {
  const number = /^\s*(\d+)/.exec(raw)?.[1];
  const blocks = blocksOf(tokens, depth);
  if (task && blocks[0]?.kind === 'paragraph') blocks[0].spans.unshift(asWritten(checked ? '☑ ' : '☐ '));
  return { number: number === undefined ? null : Number(number), blocks };
}

function tableOf({ raw, align, header, rows }: Tokens.Table): Block {
  const cellsOf = (cells: Tokens.TableCell[]): Row => cells.map(({ tokens }) => spansOf(tokens));
  const lines = raw.split('\n').slice(2);
  // Markdown drops cells beyond the header's columns, so recover them from the source.
  const surplusOf = (line = ''): Row =>
    line
      .trim()
      .replace(/^\||(?<!\\)\|$/g, '')
      .split(/(?<!\\)\|/)
      .slice(header.length)
      .map((cell) => [asWritten(cell.trim())]);
  return { kind: 'table', align, head: cellsOf(header), rows: rows.map((row, at) => [...cellsOf(row), ...surplusOf(lines[at])]) };
}

function spansOf(tokens: Token[], depth = 0, isInLink = false): Span[] {
  return known(tokens).flatMap((token): Span | Span[] => {
    if (depth >= DEPTH_MAX) return asWritten(token.raw);
    switch (token.type) {
      case 'em':
      case 'strong':
        return { kind: token.type, spans: spansOf(token.tokens, depth + 1, isInLink) };
      case 'del':
        // One tilde is a range, as in "5~10", or a tone of voice.
        return token.raw.startsWith('~~')
          ? { kind: 'del', spans: spansOf(token.tokens, depth + 1, isInLink) }
          : [asWritten('~'), ...spansOf(token.tokens, depth + 1, isInLink), asWritten('~')];
      case 'codespan':
        return { kind: 'code', text: showArithmetic(token.text) };
      case 'link':
      case 'image':
        return isInLink ? spansOf(token.tokens, depth + 1, true) : linkOf(token, depth + 1);
      case 'br':
        return asWritten('\n');
      case 'escape':
        return asWritten(token.text);
      case 'text':
        return asWritten(decodeEntities(token.raw));
      case 'checkbox':
        return [];
      default:
        return asWritten(token.raw);
    }
  });
}

/** The normalised address, or null if the page must not link to it. */
export const linkTarget = (href: string): string | null => (URL.canParse(href) && SCHEMES.includes(new URL(href).protocol) ? new URL(href).href : null);

/** An image becomes a link, because loading it would tell its host who is reading the talk. */
function linkOf(token: Tokens.Link | Tokens.Image, depth: number): Span {
  const href = linkTarget(showArithmetic(token.href));
  if (href === null) return asWritten(token.raw);
  const spans = token.text.trim() === '' ? [asWritten(token.href)] : spansOf(token.tokens, depth, true);
  return { kind: 'link', href, title: token.title ? showArithmetic(token.title) : null, isPicture: token.type === 'image', spans };
}
