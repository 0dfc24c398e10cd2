// Marks that tell several companions of one kind apart: a shape and a colour, either of which is enough.

import { untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { hashOf } from './avatar';

export interface Mark {
  /** A path on a sheet of 24 by 24. */
  shape: string;
  colour: string;
}

/** Star, heart, moon, drop, bolt, diamond, leaf, cross. */
const SHAPES = [
  'M12 4.5l2.2 5 5.3.5-4 3.6 1.2 5.2-4.7-2.8-4.7 2.8 1.2-5.2-4-3.6 5.3-.5Z',
  'M12 18.5C3 12.5 5.5 6 9.5 7c1.2.3 2 1 2.5 2c.5-1 1.3-1.7 2.5-2c4-1 6.5 5.5-2.5 11.5Z',
  'M12.5 5a7 7 0 1 0 6 10a6 6 0 0 1-6-10Z',
  'M12 4.5c3 4 5 6.5 5 9.3a5 5 0 0 1-10 0c0-2.8 2-5.3 5-9.3Z',
  'M13.5 4L7 13.5h4L10.5 20L17 10.5h-4Z',
  'M12 4.5l6 7.5-6 7.5-6-7.5Z',
  'M6.5 17.5C5 10 10 6 17.5 6.5C18 14 14 19 6.5 17.5Z',
  'M10 6h4v4h4v4h-4v4h-4v-4H6v-4h4Z',
];
const COLOURS = ['#b07100', '#c2374f', '#4a4fa8', '#1f7fa8', '#c8541a', '#8a44a0', '#2f7d4a', '#3d3a45'];
const MARKS = SHAPES.length * COLOURS.length;

/** Mark numbers by companion id. */
const given = new SvelteMap<string, number>();

/**
 * A number for each id, all different while there are enough marks. It is derived from the id unless that number is
 * taken, so a newcomer rarely changes anyone else's.
 */
export function marksFor(ids: readonly string[]): Map<string, number> {
  const count = ids.length <= SHAPES.length ? SHAPES.length : MARKS;
  const [marks, taken] = [new Map<string, number>(), new Set<number>()];
  for (const id of ids.toSorted()) {
    let mark = hashOf(id) % SHAPES.length;
    while (taken.has(mark) && taken.size < count) mark = (mark + 1) % count;
    taken.add(mark);
    marks.set(id, mark);
  }
  return marks;
}

/** Gives a mark to each companion that shares its kind with another. */
export function noteAlike(companions: readonly { character: string; creatureId: string }[]): void {
  const kinds = new Map<string, Set<string>>();
  for (const { character, creatureId } of companions) kinds.set(character, (kinds.get(character) ?? new Set<string>()).add(creatureId));
  untrack(() => {
    for (const ids of [...kinds.values()].map((kind) => [...kind])) {
      if (ids.length < 2 || ids.every((id) => given.has(id))) continue;
      for (const [id, mark] of marksFor(ids)) given.set(id, mark);
    }
  });
}

/** Returns null for a companion that is the only one of its kind. */
export function markOf(creatureId: string): Mark | null {
  const mark = given.get(creatureId);
  if (mark === undefined) return null;
  const round = Math.floor(mark / SHAPES.length);
  return { shape: SHAPES[mark % SHAPES.length] ?? '', colour: COLOURS[(mark + round) % COLOURS.length] ?? '' };
}
