// Turns a line with HTML into the same blocks and spans that Markdown gives. No node of the tree reaches the page.

import { type Block, linkTarget, type Row, type Span, type Style } from './blocks';
import { decodeEntities } from './entities';
import { MarkdownRun } from './run';
import { sanitisedTreeOf } from './sanitised';
import { BLOCK_TAGS, type Piece } from './tags';
import { mapSpans, textOf } from './walk';

const STYLES: Record<string, Style> = {
  b: 'strong', strong: 'strong', mark: 'strong', i: 'em', em: 'em', s: 'del', strike: 'del', del: 'del',
  u: 'u', ins: 'u', small: 'small', sub: 'sub', sup: 'sup',
};
const COLUMN_SPAN_MAX = 12;

const plain = (text: string): Span => ({ kind: 'text', text });
const isElement = (node: Node): node is Element => node.nodeType === Node.ELEMENT_NODE;
const isNamed = (node: Node, ...names: string[]): boolean => isElement(node) && names.includes(node.localName);
const hasContent = (node: Node): boolean => isElement(node) || node.textContent?.trim() !== '';

export const readHtml = (pieces: readonly Piece[]): Block[] => blocksOf(sanitisedTreeOf(pieces).childNodes);

/** An inline element counts as a block if it is wrapped around blocks or several paragraphs. */
function isBlock(node: Node): boolean {
  return isElement(node) && (BLOCK_TAGS.has(node.localName) || /\n[ \t]*\n/.test(node.textContent) || [...node.children].some(isBlock));
}

function blocksOf(nodes: Iterable<Node>): Block[] {
  const blocks: Block[] = [];
  const inline: Node[] = [];
  for (const node of nodes) {
    if (isElement(node) && isBlock(node)) blocks.push(...runOf(inline.splice(0)).toBlocks(), ...blocksOfElement(node));
    else inline.push(node);
  }
  return [...blocks, ...runOf(inline).toBlocks()];
}

function blocksOfElement(element: Element): Block[] {
  const { localName, childNodes } = element;
  if (/^h\d$/.test(localName)) return [{ kind: 'heading', depth: Number(localName[1]), spans: labelOf(element) }];

  switch (localName) {
    case 'details':
      return [foldOf(element)];
    case 'blockquote':
      return [{ kind: 'quote', blocks: blocksOf(childNodes) }];
    case 'center':
      return [{ kind: 'centred', blocks: blocksOf(childNodes) }];
    case 'ul':
    case 'ol':
      return [listOf(element)];
    case 'table':
      return tableOf(element);
    case 'pre':
    case 'code':
      return [{ kind: 'code', language: '', text: codeOf(element).replace(/^\n|\n$/g, '') }];
    case 'hr':
      return [{ kind: 'rule' }];
    default:
      return mapSpans(blocksOf(childNodes), (spans) => styled(element, spans));
  }
}

function codeOf(node: Node): string {
  if (isNamed(node, 'br')) return '\n';
  return isElement(node) ? [...node.childNodes].map(codeOf).join('') : decodeEntities(node.textContent ?? '');
}

function foldOf(details: Element): Block {
  const summary = [...details.children].find((child) => isNamed(child, 'summary'));
  const label = summary ? labelOf(summary) : [];
  return {
    kind: 'fold',
    isOpen: details.hasAttribute('open'),
    summary: textOf(label).trim() === '' ? [plain('Details')] : label,
    blocks: blocksOf([...details.childNodes].filter((node) => node !== summary)),
  };
}

function listOf(list: Element): Block {
  const first = Number.parseInt(list.getAttribute('start') ?? '', 10) || 1;
  const items = [...list.childNodes].filter(hasContent).map((node, at) => ({ number: isNamed(list, 'ol') ? first + at : null, blocks: blocksOf([node]) }));
  return { kind: 'list', items };
}

/** The caption, and whatever else is outside the rows, comes before the table. */
function tableOf(table: Element): Block[] {
  // A cell holds only spans, so a fold in it would give its content away.
  if (table.querySelector('details')) return blocksOf(table.childNodes);

  const parts = [...table.childNodes].flatMap((node) => (isNamed(node, 'thead', 'tbody', 'tfoot') ? [...node.childNodes] : node));
  const rows = parts.filter((node) => isNamed(node, 'tr')).map((row) => [...row.childNodes].filter(hasContent));
  const head = rows[0]?.every((cell) => isNamed(cell, 'th')) ? rows.shift() : undefined;

  const outside = blocksOf(parts.filter((node) => !isNamed(node, 'tr')));
  return [...outside, { kind: 'table', align: [], head: head?.flatMap(cellsOf) ?? [], rows: rows.map((row) => row.flatMap(cellsOf)) }];
}

/** Empty cells follow one that spans columns, so that the later ones stay under their headings. */
function cellsOf(cell: Node): Row {
  if (!isElement(cell)) return [runOf([cell]).toSpans()];
  const columns = Math.min(COLUMN_SPAN_MAX, Number(cell.getAttribute('colspan')));
  return [labelOf(cell), ...Array.from({ length: columns - 1 }, () => [])];
}

/** The content of a heading, summary or cell. */
const labelOf = (element: Element): Span[] => runOf(element.childNodes).trim().toSpans();

function runOf(nodes: Iterable<Node>): MarkdownRun {
  const run = new MarkdownRun();
  for (const node of nodes) {
    if (!isElement(node)) run.addText(node.textContent ?? '');
    else if (BLOCK_TAGS.has(node.localName)) run.addLine(labelOf(node));
    else if (!isRedundantBreak(node)) run.addElement(spansOf(node));
  }
  return run;
}

/** The end of a line in the source is a line break already. */
const isRedundantBreak = (element: Element): boolean => isNamed(element, 'br') && /^[ \t]*\n/.test(element.nextSibling?.nodeValue ?? '');

function spansOf(element: Element): Span[] {
  switch (element.localName) {
    case 'br':
      return [plain('\n')];
    case 'img':
      return [pictureOf(element)];
    case 'code':
    case 'kbd':
      return [{ kind: 'code', text: codeOf(element) }];
    case 'q':
      return [plain('“'), ...runOf(element.childNodes).toSpans(), plain('”')];
    default:
      return styled(element, runOf(element.childNodes).toSpans());
  }
}

function styled(element: Element, spans: Span[]): Span[] {
  const href = isNamed(element, 'a') ? linkTarget(element.getAttribute('href') ?? '') : null;
  if (href !== null) return [{ kind: 'link', href, title: null, isPicture: false, spans: [plain(textOf(spans) || href)] }];

  const kind = STYLES[element.localName];
  return kind ? [{ kind, spans }] : spans;
}

/** As in Markdown, a picture becomes a link. */
function pictureOf(image: Element): Span {
  const href = linkTarget(image.getAttribute('src') ?? '');
  const alt = image.getAttribute('alt') ?? '';
  return href === null ? plain(alt) : { kind: 'link', href, title: null, isPicture: true, spans: [plain(alt || href)] };
}
