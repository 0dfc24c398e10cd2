import { describe, expect, it } from 'vitest';
import { type Edge, edgesOf, strongest } from './graph';
import { NODE_PX, placesOf } from './layout';

/** Builds edges in which everybody speaks to three others. Earlier edges have more lines. */
const edgesAmong = (count: number): Edge[] =>
  Array.from({ length: 3 * count }, (_, at) => ({
    from: `c${at % count}`,
    to: `c${(at + 1 + Math.floor(at / count)) % count}`,
    lines: 3 * count - at,
    warmth: 0,
    affinity: 0,
    tone: 'even',
  }));

describe('the tone of a bond', () => {
  it.each([
    ['small talk', [0.3, 0.19, 0.11], ['warm', 'even', 'cool']],
    ['a cast that is all fond', [0.7, 0.6], ['warm', 'warm']],
    ['a cast that is all hostile', [-0.3, -0.6], ['cool', 'cool']],
  ])('in %s is measured against ordinary talk', (_, warmths, tones) => {
    const bonds = warmths.map((warmth, at) => ({ from: 'a', to: `c${at}`, lines: 5, warmth, affinity: 0, firstAt: '', lastAt: '', periods: [] }));
    const edges = edgesOf({ world: 'w', every: null, complete: true, characters: [], bonds }, null);
    expect(edges.map(({ tone }) => tone)).toEqual(tones);
  });
});

describe('the drawing of bonds', () => {
  it.each([
    [4, 12, { w: 356, h: 480 }],
    [40, 11, { w: 356, h: 480 }],
    [400, 24, { w: 760, h: 470 }],
  ])('of %i characters keeps the strongest bonds, with every face inside the sheet and none overlapping', (count, namesMax, sheet) => {
    const all = edgesAmong(count);
    const { names, edges } = strongest(all, namesMax, 3 * namesMax);
    expect(names).toHaveLength(Math.min(count, namesMax));
    expect(edges[0]).toBe(all[0]);
    const places = [...placesOf(names, edges, sheet).values()];
    for (const [at, { x, y }] of places.entries()) {
      expect(Math.min(x, y, sheet.w - x, sheet.h - y)).toBeGreaterThanOrEqual(NODE_PX / 2);
      for (const other of places.slice(at + 1)) expect(Math.hypot(x - other.x, y - other.y)).toBeGreaterThan(NODE_PX * 0.9);
    }
  });
});
