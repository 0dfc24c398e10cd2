// Who speaks to whom in a world: the bonds in a period, and the strongest of them.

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
  tone: Tone;
}

export type Tone = 'warm' | 'even' | 'cool';

/** Warmth closer to the usual than this is neither warm nor cool. */
const EVEN_WITHIN = 0.07;
/**
 * The warmth of small talk. A cast that scores higher counts as warm, even if all its members do.
 */
const USUAL_WARMTH_MAX = 0.2;

export async function fetchBonds(world: string, every: Every | null): Promise<BondGraph> {
  const params = { path: { world }, query: every === null ? {} : { every } };
  // The route returns text only when GraphML is requested.
  return (await ask(client.GET('/api/worlds/{world}/bonds', { params }))) as BondGraph;
}

export const graphMlPath = (world: string, every: Every | null): string =>
  `/api/worlds/${encodeURIComponent(world)}/bonds?format=graphml${every === null ? '' : `&every=${every}`}`;

/**
 * The warmth of an ordinary line in this world. Everyday words score above zero, so every bond
 * would look warm if zero were the baseline.
 */
function usualWarmth(bonds: BondGraph['bonds']): number {
  const lines = bonds.reduce((sum, bond) => sum + bond.lines, 0);
  const mean = bonds.reduce((sum, bond) => sum + (bond.warmth * bond.lines) / lines, 0);
  return Math.min(Math.max(mean, 0), USUAL_WARMTH_MAX);
}

function toneOf(aboveUsual: number): Tone {
  if (Math.abs(aboveUsual) < EVEN_WITHIN) return 'even';
  return aboveUsual > 0 ? 'warm' : 'cool';
}

/** The starts of the periods in which anybody spoke, oldest first. */
export const periodsOf = ({ bonds }: BondGraph): string[] =>
  [...new Set(bonds.flatMap(({ periods }) => periods.map(({ start }) => start)))].sort();

/**
 * The edges of the period with this start, or of all time if it is null, sorted by most lines
 * first.
 */
export function edgesOf({ bonds }: BondGraph, start: string | null): Edge[] {
  const usual = usualWarmth(bonds);
  const edges = bonds.flatMap((bond) => {
    const figures = start === null ? bond : bond.periods.find((period) => period.start === start);
    if (!figures) return [];
    const { lines, warmth, affinity } = figures;
    return [{ from: bond.from, to: bond.to, lines, warmth, affinity, tone: toneOf(warmth - usual) }];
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
