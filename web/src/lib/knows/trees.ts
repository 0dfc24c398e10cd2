// Shows how something spread, with each line nested under the one that it passes on.

import { ask, client } from '../api/client';
import type { components } from '../api/schema';

export type Knowledge = components['schemas']['Knowledge'];
export type KnownLine = Knowledge['lines'][number];
export type Witness = Knowledge['witnesses'][number];

export interface Branch {
  line: KnownLine;
  /** Those who first learned it from this line, not counting its speaker. */
  newTo: string[];
  branches: Branch[];
}

export const fetchWhoKnows = (world: string, q: string): Promise<Knowledge> =>
  ask(client.GET('/api/worlds/{world}/knows', { params: { path: { world }, query: { q } } }));

/** A tree for each line that passes on none of the others, oldest first. */
export function treesOf(lines: readonly KnownLine[], witnesses: readonly Witness[]): Branch[] {
  const branches = new Map<string, Branch>(lines.map((line) => [line.id, { line, newTo: [], branches: [] }]));
  for (const { name, messageId } of witnesses) {
    const branch = branches.get(messageId);
    if (branch && branch.line.from !== name) branch.newTo.push(name);
  }
  const roots: Branch[] = [];
  for (const branch of branches.values()) {
    (branches.get(branch.line.passesOn ?? '')?.branches ?? roots).push(branch);
  }
  return roots;
}

/** The chain of lines that led to the line with this id, oldest first. */
export function wayTo(id: string, lines: readonly KnownLine[]): KnownLine[] {
  const byId = new Map(lines.map((line) => [line.id, line]));
  const way = new Set<KnownLine>();
  for (let line = byId.get(id); line && !way.has(line); line = byId.get(line.passesOn ?? '')) way.add(line);
  return [...way].reverse();
}

/** False for a fact from the world file, whose time is the Unix epoch. */
export const hasTime = ({ at }: { at: string }): boolean => Date.parse(at) > 0;

/** True for a witness of a fact or a scene, which has the nil UUID as its conversation. */
export const isFirstWitness = ({ conversationId }: Witness): boolean => /^[0-]+$/.test(conversationId);
