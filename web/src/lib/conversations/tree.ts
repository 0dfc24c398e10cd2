// Arranges side threads under the conversations that they branched off from.

import type { Conversation } from '../api/client';

export interface Branch {
  conversation: Conversation;
  depth: number;
}

/** Deepest indentation that is shown. */
const DEPTH_MAX = 6;

/**
 * The conversations in their order, each followed by its side threads. One whose parent is not in the list goes at the
 * top level.
 */
export function tree(all: readonly Conversation[]): Branch[] {
  const known = new Set(all.map((c) => c.id));
  const children = new Map<string, Conversation[]>();
  const roots: Conversation[] = [];
  for (const conversation of all) {
    const parent = conversation.parentId;
    if (parent === null || parent === conversation.id || !known.has(parent)) roots.push(conversation);
    else children.set(parent, [...(children.get(parent) ?? []), conversation]);
  }
  const branches: Branch[] = [];
  const seen = new Set<string>();
  const walk = (conversation: Conversation, depth: number): void => {
    if (seen.has(conversation.id)) return;
    seen.add(conversation.id);
    branches.push({ conversation, depth: Math.min(depth, DEPTH_MAX) });
    for (const child of children.get(conversation.id) ?? []) walk(child, depth + 1);
  };
  for (const root of roots) walk(root, 0);
  // The server never sends a cycle of parents, but one would still be shown.
  for (const conversation of all) walk(conversation, 0);
  return branches;
}

/**
 * Reorders the conversations so that those which stay keep their positions and new ones fill the gaps. That way the
 * list doesn't jump just as somebody is about to click.
 */
export function steady(before: readonly string[], now: readonly Conversation[]): Conversation[] {
  const known = new Set(before);
  const staying = new Map(now.filter(({ id }) => known.has(id)).map((conversation) => [conversation.id, conversation]));
  const fresh = now.filter(({ id }) => !known.has(id));
  const places = before.map((id) => staying.get(id) ?? fresh.shift());
  return [...places.filter((conversation) => conversation !== undefined), ...fresh];
}
