import { describe, expect, it } from 'vitest';
import { Guests, threadsOf } from './director';
import { acrossTable, behindBacks, type Size } from '../geometry';
import { faceRadius, Seating, tableOf } from './seating';

const STAGES: Size[] = [
  { w: 360, h: 400 },
  { w: 935, h: 570 },
  { w: 1_900, h: 1_250 },
];
const people = (count: number): string[] => Array.from({ length: count }, (_, i) => `p${i}`);

describe.each(STAGES)('the seating on a stage of $w × $h', (stage) => {
  it.each([1, 2, 4, 9, 20, 50, 60])('keeps %i faces on the stage and apart', (count) => {
    const seating = new Seating();
    seating.seat(people(count), stage);
    const places = [...seating.places().values()];
    const r = seating.radius;
    expect(places).toHaveLength(count);
    for (const { x, y } of places) {
      expect(x).toBeGreaterThan(0);
      expect(x).toBeLessThan(stage.w);
      expect(y).toBeGreaterThan(0);
      expect(y).toBeLessThan(stage.h);
    }
    for (const [i, a] of places.entries()) {
      for (const b of places.slice(i + 1)) expect(Math.hypot(a.x - b.x, a.y - b.y)).toBeGreaterThan(r * 1.6);
    }
  });

  it('comes to rest after somebody leans', () => {
    const seating = new Seating();
    seating.seat(people(8), stage);
    seating.lean([['p0', 'p3']]);
    let steps = 0;
    while (seating.step()) steps += 1;
    expect(steps).toBeLessThan(200);
  });

  it('routes whispers behind the chairs and other lines across the table', () => {
    const r = faceRadius(4, stage);
    const table = tableOf(stage, r);
    const a = { x: table.centre.x - table.rx * 0.7, y: table.centre.y - table.ry * 0.7 };
    const b = { x: table.centre.x + table.rx * 0.7, y: table.centre.y - table.ry * 0.7 };
    const out = (at: { x: number; y: number }): number =>
      Math.hypot((at.x - table.centre.x) / table.rx, (at.y - table.centre.y) / table.ry);
    expect(out(behindBacks(a, b, table)(0.5))).toBeGreaterThan(1.05);
    expect(out(acrossTable(a, b, table)(0.5))).toBeLessThan(0.8);
    for (const way of [behindBacks(a, b, table), acrossTable(a, b, table)]) {
      expect(Math.hypot(way(0).x - a.x, way(0).y - a.y)).toBeLessThan(1);
      expect(Math.hypot(way(1).x - b.x, way(1).y - b.y)).toBeLessThan(1);
    }
  });
});

describe('guests', () => {
  it('fill the free seats, and then a new speaker replaces whoever has been silent longest', () => {
    const guests = new Guests(3);
    guests.invite(['a', 'b', 'c', 'd']);
    expect(guests.seated).toEqual(['a', 'b', 'c']);
    guests.spoke(['a', 'c']);
    expect(guests.spoke(['d'])).toBe(true);
    expect(guests.seated).toEqual(['a', 'd', 'c']);
  });

  it('never outnumber the seats', () => {
    const guests = new Guests(5);
    guests.spoke(people(1_000));
    expect(guests.seated).toHaveLength(5);
    expect(new Set(guests.seated).size).toBe(5);
  });

  it('are connected by a limited number of threads', () => {
    const talk = { participants: people(50), kind: 'group' } as never;
    expect(threadsOf([talk, talk, talk], 2)).toHaveLength(12);
  });
});
