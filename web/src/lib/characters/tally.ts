// Counts the parts of an import in words.

import { names, plural } from '../format';
import type { ImportKind } from './steps';

const KINDS: readonly ImportKind[] = ['character', 'chat', 'group chat', 'persona'];

/** "2 characters and 5 chats". Kinds of which there are none are left out. */
export function tally(parts: readonly { kind: ImportKind | null }[]): string {
  const counts = KINDS.map((kind) => ({ kind, count: parts.filter((part) => part.kind === kind).length }));
  return names(counts.filter(({ count }) => count > 0).map(({ kind, count }) => plural(count, kind)), KINDS.length) || 'nothing';
}
