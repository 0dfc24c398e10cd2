// The stages of a message's hop, with the times that the server measured.

import type { Hop } from '../api/questions';

export interface Leg {
  name: string;
  micros: number;
}

const NAMES = [
  ['waited', 'on the bus'],
  ['loaded', 'scene loaded'],
  ['decided', 'decided'],
  ['spoke', 'text generated'],
  ['committed', 'committed'],
] as const;

/** Returns the stages in order, without those that were not measured. */
export function legs(hop: Pick<Hop, 'micros'> | null): Leg[] {
  if (!hop) return [];
  return NAMES.flatMap(([key, name]) => {
    const micros = hop.micros[key];
    return micros === null ? [] : [{ name, micros: Math.max(0, micros) }];
  });
}
