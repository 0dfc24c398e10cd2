import { describe, expect, it } from 'vitest';
import { type Edge, strongest } from './graph';
import { NODE_PX, placesOf } from './layout';

/** Everybody speaks to some others, the first ones most. */
const edgesAmong = (count: number): Edge[] =>
  Array.from({ length: 3 * count }, (_, at) => ({
    from: `c${at % count}`,
    to: `c${(at + 1 + Math.floor(at / count)) % count}`,
    lines: 3 * count - at,
    warmth: 0,
    affinity: 0,
  }));

describe('the drawing of bonds', () => {
  it.each([
    [4, 12, { w: 356, h: 480 }],
    [40, 11, { w: 356, h: 480 }],
    [400, 24, { w: 760, h: 470 }],
  ])('of %i characters has the strongest, each within the sheet and apart from the others', (count, namesMax, sheet) => {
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
