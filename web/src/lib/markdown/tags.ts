// Finds the HTML in a line, and removes what its author hides. A browser would take `Vec<String>` or `<sighs>` for a
// tag and swallow it, so the rules here are stricter. The first screen loads this file, so it uses no parser.

export interface Tag {
  kind: 'start' | 'end';
  raw: string;
  /** In lower case. */
  name: string;
  attributes: ReadonlyMap<string, string>;
}

/** `indented` is a block of code without a fence. Other code is part of the text. */
export type Piece = Tag | { kind: 'text' | 'indented'; raw: string };

const names = (list: string): ReadonlySet<string> => new Set(list.split(' '));

export const VOID_TAGS = names('br hr img wbr col input link meta source');
export const INLINE_TAGS = names('a b big code del em font i ins kbd mark q s small span strike strong sub sup u');
export const BLOCK_TAGS = names(
  'article aside blockquote caption center dd details div dl dt figcaption figure footer h1 h2 h3 h4 h5 h6 header hr li ol p pre section summary table tbody td tfoot th thead tr ul',
);
const HIDDEN_TAGS = names('script style svg');
/** HTML lets authors leave out the end tags of these. */
const ITEM_TAGS = names('dd dt li p td th tr');

const ATTRIBUTE = /(?<![\w:-])([\w:-]+)\s*=\s*("[^"]*"|'[^']*'|[“”][^“”<>]*[“”]|[^\s"'“”<>]+)|(open|hidden|checked|disabled|controls|autoplay|loop|muted|async|defer|scoped)\b/g;
const FENCED = /(?:^[ \t>]*(?:[-*+] +|\d+[.)] +)?|(?<=>))(?<fence>`{3,}(?!.*`)|~{3,})(?:.*\n[\s\S]*?^[ \t>]*\k<fence>[`~]*[ \t]*(?=$|<\/)|[\s\S]*)/;
const CODE_SPAN = /(?<!`)(?<ticks>`+)(?!`).*?[^`\n]\k<ticks>(?!`)/;
/** An indented block isn't code if it begins with a tag, or continues a list. */
const INDENTED = /^(?= {4}|\t)(?<=^(?![-*+] |\d+[.)] )\S.*\n\n)(?<indented>[ \t]+[^\s<].*(?:\n+(?: {4}|\t).*)*)/;
const ESCAPE = /\\[\\`]|\\<(?!!--)/;
const COMMENT = /(?<comment><!--(?:-?>|[\s\S]*?(?:--!?>|[–—]>)|[\s\S]*)|<!doctype html>)/;
const TAG = /<(?<slash>\/?)(?<name>\p{L}[\p{L}\d_-]*)(?<attributes>\s(?:="[^"]*"|='[^']*'|=(?!["'])|[^<>=])*)?\/?>/u;
const TOKEN = [FENCED, CODE_SPAN, INDENTED, ESCAPE, COMMENT, TAG].map(({ source }) => source).join('|');

/** The end of a text that was cut off among a tag's attributes, and an end that may yet become a tag or a comment. */
const CUT_TAG = /<[a-z]\w*\s+[\w-]+=["'][^<>]*$/;
const BEGUN_TAG = /<(?:!-?|\/?(?:[a-z][\w-]*(?:[ /][^<>\n]{0,40})?)?)$/i;

/** Something that looks like a tag. `partner` is the index of the token that ends or starts its element. */
type Candidate = Tag & { partner?: number; hasProse: boolean };
type Token = Candidate | { kind: 'text' | 'indented'; raw: string } | { kind: 'comment'; raw: string };

export const isTag = (piece: Piece): piece is Tag => 'name' in piece;

function candidateOf(raw: string, { slash, name = '', attributes = '' }: Record<string, string | undefined>): Candidate {
  const pairs = [...attributes.matchAll(ATTRIBUTE)].map(([flag, key = flag, value = '']) => [key.toLowerCase(), value.replace(/^["'“”]|["'“”]$/g, '')] as const);
  const hasProse = /\p{L}/u.test(attributes.replace(ATTRIBUTE, '')) && !/=["']/.test(attributes);
  return { kind: slash ? 'end' : 'start', raw, name: name.toLowerCase(), attributes: new Map(pairs), hasProse };
}

function tokensOf(text: string, isGrowing: boolean): Token[] {
  const tokens: Token[] = [];
  const pattern = new RegExp(TOKEN, 'gimu');
  let at = 0;
  let depth = 0;

  for (let match = pattern.exec(text); match; match = pattern.exec(text)) {
    const { 0: raw, index, groups = {} } = match;
    const { name, comment, indented, slash } = groups;
    // Inside an element, indentation is only the layout of the source.
    if (indented && depth > 0) {
      pattern.lastIndex = index + 1;
      continue;
    }

    if (index > at) tokens.push({ kind: 'text', raw: text.slice(at, index) });
    if (name) tokens.push(candidateOf(raw, groups));
    else if (comment) tokens.push({ kind: 'comment', raw });
    else tokens.push({ kind: indented ? 'indented' : 'text', raw });
    if (name && !VOID_TAGS.has(name)) depth = Math.max(0, depth + (slash ? -1 : 1));
    at = pattern.lastIndex;
  }

  const rest = text.slice(at).replace(CUT_TAG, '');
  return [...tokens, { kind: 'text', raw: isGrowing ? rest.replace(BEGUN_TAG, '') : rest }];
}

function pair(tokens: readonly Token[]): void {
  const unclosed = new Map<string, [number, Candidate][]>();
  for (const [at, token] of tokens.entries()) {
    if (!('name' in token)) continue;
    const starts = unclosed.get(token.name) ?? [];
    unclosed.set(token.name, starts);

    if (token.kind === 'start') starts.push([at, token]);
    const start = token.kind === 'end' && starts.pop();
    if (!start) continue;
    token.partner = start[0];
    start[1].partner = at;
  }
}

/** A tag without a partner is markup only if HTML has it, and it isn't being mentioned in a sentence. */
function isMarkup(tag: Candidate, before: readonly Piece[], next: Token | undefined, isGrowing: boolean): boolean {
  const { kind, name, raw } = tag;
  if (tag.partner !== undefined) return true;
  if (tag.hasProse) return false;
  if (name === 'br' || name === 'hr') return true;
  if (VOID_TAGS.has(name)) return tag.attributes.size > 0;

  const endsLine = next?.kind !== 'text' || /^[ \t]*(?:\n|$)/.test(next.raw);
  const isKnown = [INLINE_TAGS, BLOCK_TAGS, HIDDEN_TAGS].some((tags) => tags.has(name));
  if (!isKnown || !raw.includes(name)) return isGrowing && isAtLineStart(before);
  if (kind === 'end') return endsLine || isAtLineStart(before);
  return isGrowing || tag.attributes.size > 0 || isAtLineStart(before) || (endsLine && BLOCK_TAGS.has(name)) || isInStructure(tag, before, next);
}

/** Whether the tag is the next of several items or cells, or is directly followed by another tag. */
function isInStructure({ name }: Tag, before: readonly Piece[], next: Token | undefined): boolean {
  return next?.kind === 'start' || (ITEM_TAGS.has(name) && before.some((piece) => isTag(piece) && ITEM_TAGS.has(piece.name)));
}

/** The place after a tag counts as the start of a line. */
function isAtLineStart(before: readonly Piece[]): boolean {
  const last = before.at(-1);
  return !last || isTag(last) || last.raw.slice(last.raw.lastIndexOf('\n') + 1).trim() === '';
}

function hidesContent({ kind, name, attributes }: Tag): boolean {
  return kind === 'start' && (HIDDEN_TAGS.has(name) || attributes.has('hidden') || /display\s*:\s*none/i.test(attributes.get('style') ?? ''));
}

/** Adds text. If it follows something hidden, that leaves neither an empty line nor a double space. */
function addText(pieces: Piece[], raw: string, followsHidden: boolean): void {
  const last = pieces.at(-1);
  if (last?.kind !== 'text') {
    pieces.push({ kind: 'text', raw: followsHidden && !last ? raw.trimStart() : raw });
  } else if (followsHidden && isAtLineStart(pieces) && /^[ \t]*\n/.test(raw)) {
    last.raw = last.raw.slice(0, last.raw.lastIndexOf('\n') + 1) + raw.slice(raw.indexOf('\n') + 1);
  } else {
    last.raw += followsHidden && /\s/.test(last.raw.at(-1) ?? ' ') ? raw.replace(/^ +/, '') : raw;
  }
}

/**
 * Splits a line into tags and text, without its comments, styles, scripts and hidden elements. One that isn't closed
 * hides the rest of the line. While the line `isGrowing`, a tag that has only begun is held back.
 */
export function piecesOf(text: string, isGrowing = false): Piece[] {
  if (!text.includes('<')) return [{ kind: 'text', raw: text }];
  const tokens = tokensOf(text.replace(/\r\n?/g, '\n'), isGrowing);
  pair(tokens);

  const pieces: Piece[] = [];
  let hiddenThrough = -Infinity;
  for (const [at, token] of tokens.entries()) {
    if (at <= hiddenThrough) continue;
    if (token.kind === 'comment') hiddenThrough = at;
    else if (token.kind === 'indented') pieces.push(token);
    else if (!('name' in token) || !isMarkup(token, pieces, tokens[at + 1], isGrowing)) addText(pieces, token.raw, at === hiddenThrough + 1);
    else if (!hidesContent(token)) pieces.push(token);
    else hiddenThrough = token.partner ?? (VOID_TAGS.has(token.name) || token.raw.endsWith('/>') ? at : Infinity);
  }
  return pieces;
}

export const sourceOf = (pieces: readonly Piece[]): string => pieces.map(({ raw }) => raw).join('');

/** The line as it was written, except for what its author hides. */
export const withoutHidden = (text: string): string => sourceOf(piecesOf(text));
