// Who speaks to whom in a world: the bonds of a time, and the strongest of them.

import { ask, client } from '../api/client';
import type { components } from '../api/schema';

export type BondGraph = components['schemas']['WorldBonds'];
export type Every = components['schemas']['BondsEvery'];

/** One direction between two characters, over some time. */
export interface Edge {
  from: string;
  to: string;
  lines: number;
  warmth: number;
  affinity: number;
}

export type Tone = 'warm' | 'even' | 'cold';

/** Warmth closer to zero than this is neither warm nor cold. */
const EVEN_WARMTH_MAX = 0.1;

export async function askBonds(world: string, every: Every | null): Promise<BondGraph> {
  const params = { path: { world }, query: every === null ? {} : { every } };
  // The route returns text only when GraphML is requested.
  return (await ask(client.GET('/api/worlds/{world}/bonds', { params }))) as BondGraph;
}

export const graphMlPath = (world: string, every: Every | null): string =>
  `/api/worlds/${encodeURIComponent(world)}/bonds?format=graphml${every === null ? '' : `&every=${every}`}`;

export function toneOf(warmth: number): Tone {
  if (Math.abs(warmth) < EVEN_WARMTH_MAX) return 'even';
  return warmth > 0 ? 'warm' : 'cold';
}

/** The starts of the periods in which anybody spoke, oldest first. */
export const periodsOf = ({ bonds }: BondGraph): string[] =>
  [...new Set(bonds.flatMap(({ periods }) => periods.map(({ start }) => start)))].sort();

/** The edges of the period with this start, or of all the time; most lines first. */
export function edgesOf({ bonds }: BondGraph, start: string | null): Edge[] {
  const edges = bonds.flatMap((bond) => {
    const figures = start === null ? bond : bond.periods.find((period) => period.start === start);
    return figures ? [{ from: bond.from, to: bond.to, lines: figures.lines, warmth: figures.warmth, affinity: figures.affinity }] : [];
  });
  return edges.sort((a, b) => b.lines - a.lines);
}

/** The first of these edges that a drawing has room for, and their characters. */
export function strongest(edges: readonly Edge[], namesMax: number, edgesMax: number): { names: string[]; edges: Edge[] } {
  const names = new Set<string>();
  const kept: Edge[] = [];
  for (const edge of edges) {
    const newcomers = [edge.from, edge.to].filter((name) => !names.has(name));
    if (names.size + newcomers.length > namesMax) continue;
    for (const name of newcomers) names.add(name);
    kept.push(edge);
    if (kept.length === edgesMax) break;
  }
  return { names: [...names].sort(), edges: kept };
}
