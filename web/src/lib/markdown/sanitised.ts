// Builds a tree from a line's tags, and has DOMPurify reduce it to harmless elements. The page's content security policy
// lets no string be parsed as HTML, so the tree is built node by node, in a document that loads and runs nothing.

import DOMPurify, { type Config } from 'dompurify';
import { decodeEntities } from './entities';
import { BLOCK_TAGS, INLINE_TAGS, isTag, type Piece, type Tag, VOID_TAGS } from './tags';

const ATTRIBUTES = ['alt', 'colspan', 'href', 'open', 'src', 'start'];
/** Without their attributes these mean nothing, so only their content is kept. */
const STYLING_TAGS = ['big', 'font', 'span'];
const CONFIG: Config = {
  ALLOWED_TAGS: [...BLOCK_TAGS, ...INLINE_TAGS, 'br', 'img'],
  FORBID_TAGS: STYLING_TAGS,
  ALLOWED_ATTR: ATTRIBUTES,
  // The default list has names that cards use for tags of their own, such as `title` and `desc`.
  FORBID_CONTENTS: ['script', 'style'],
  IN_PLACE: true,
  TRUSTED_TYPES_POLICY: null,
};

/** Tags that are nested more deeply are ignored, and their text is kept. */
const DEPTH_MAX = 24;
const SPACED_LAYOUT = /display\s*:[^;]*(?:flex|grid)/i;
/** Bars, whose value is shown as a number. */
const GAUGES = ['progress', 'meter'];
const CELLS = ['td', 'th'];
/** The open elements that a start tag ends. */
const IMPLIED_ENDS = new Map([
  ['p', ['p']],
  ['li', ['p', 'li']],
  ['td', CELLS],
  ['th', CELLS],
  ['tr', [...CELLS, 'tr']],
  ['tbody', [...CELLS, 'tr', 'thead']],
]);

const isMadeUp = ({ name }: Tag): boolean => ![BLOCK_TAGS, INLINE_TAGS, VOID_TAGS].some((tags) => tags.has(name));

class TreeBuilder {
  readonly #document = document.implementation.createHTMLDocument();
  readonly root = this.#document.createElement('div');
  readonly #open: { name: string; element: Element; spacesChildren: boolean }[] = [];

  add(piece: Piece, next: Piece | undefined): void {
    if (!isTag(piece)) this.#addText(piece);
    else if (piece.kind === 'start' || piece.name === 'br') this.#start(piece, next);
    else this.#end(piece, next);
  }

  get #parent(): Element {
    return this.#open.at(-1)?.element ?? this.root;
  }

  #addText({ kind, raw }: Piece): void {
    if (kind === 'text') this.#parent.append(raw);
    else this.#parent.appendChild(this.#document.createElement('pre')).append(raw.replace(/^(?: {4}|\t)/gm, '').replaceAll('&', '&amp;'));
  }

  #start(tag: Tag, next: Piece | undefined): void {
    while (IMPLIED_ENDS.get(tag.name)?.includes(this.#open.at(-1)?.name ?? '')) this.#open.pop();
    if (this.#open.length >= DEPTH_MAX) return;

    const substitute = /^[ \t]*\n/.test(next?.raw ?? '') ? 'div' : 'span';
    const element = this.#document.createElement(isMadeUp(tag) ? substitute : tag.name);
    // Merely setting a style or an event handler would violate the policy.
    for (const [name, value] of tag.attributes) if (ATTRIBUTES.includes(name)) element.setAttribute(name, decodeEntities(value));

    if (GAUGES.includes(tag.name) && next?.kind === 'end') element.append(['value', 'max'].flatMap((name) => tag.attributes.get(name) ?? []).join('/'));
    this.#parent.append(element);
    if (!VOID_TAGS.has(tag.name)) this.#open.push({ name: tag.name, element, spacesChildren: SPACED_LAYOUT.test(tag.attributes.get('style') ?? '') });
  }

  #end(tag: Tag, next: Piece | undefined): void {
    const at = this.#open.findLastIndex(({ name }) => name === tag.name);
    if (at >= 0) this.#open.length = at;
    // The values in `<hp>3</hp><coins>5</coins>`, and the items of a flexible box, must not run together.
    if ((isMadeUp(tag) || this.#open.at(-1)?.spacesChildren) && next?.kind === 'start') this.#parent.append(' ');
  }
}

/** The text nodes of the tree are still Markdown, and their character references are not decoded. */
export function sanitisedTreeOf(pieces: readonly Piece[]): Element {
  const builder = new TreeBuilder();
  for (const [at, piece] of pieces.entries()) builder.add(piece, pieces[at + 1]);

  DOMPurify.sanitize(builder.root, CONFIG);
  builder.root.normalize();
  return builder.root;
}
