import { describe, expect, it } from 'vitest';
import { along, mapOf, routeOf } from './geography';
import { landmarkOf } from './landmarks';
import { msOfPace } from './pace';

const SHEETS = [
  { w: 360, h: 760 },
  { w: 950, h: 570 },
  { w: 1_900, h: 1_230 },
];
const slugs = (count: number): string[] => Array.from({ length: count }, (_, i) => `place-${i}`);

describe.each(SHEETS)('a map of $w × $h', (sheet) => {
  it.each([1, 2, 7, 8, 20, 40])('has %i places on the sheet, apart from each other', (count) => {
    const { sites } = mapOf(slugs(count), sheet);
    expect(sites).toHaveLength(count);
    const room = Math.sqrt((sheet.w * sheet.h) / count);
    for (const [i, a] of sites.entries()) {
      expect(a.x).toBeGreaterThan(0);
      expect(a.x).toBeLessThan(sheet.w);
      expect(a.y).toBeGreaterThan(0);
      expect(a.y).toBeLessThan(sheet.h);
      for (const b of sites.slice(i + 1)) expect(Math.hypot(a.x - b.x, a.y - b.y)).toBeGreaterThan(room * 0.35);
    }
  });

  it.each([2, 7, 40])('has a way by road between any two of %i places', (count) => {
    const map = mapOf(slugs(count), sheet);
    for (const goal of slugs(count).slice(1)) {
      const route = routeOf(map, 'place-0', goal).map(({ slug }) => slug);
      expect([route[0], route.at(-1)]).toEqual(['place-0', goal]);
      expect(route.slice(1).every((slug, at) => map.roads.some(({ a, b }) => [a, b].includes(slug) && [a, b].includes(route[at] ?? '')))).toBe(true);
    }
  });

  it('reaches a place behind a passage only through that passage', () => {
    const passages = new Map([
      ['place-1', 'place-4'],
      ['place-2', 'place-1'],
    ]);
    const map = mapOf(slugs(7), sheet, passages);
    expect(map.sites).toHaveLength(7);
    for (const start of ['place-0', 'place-3', 'place-5', 'place-6']) {
      const route = routeOf(map, start, 'place-2').map(({ slug }) => slug);
      expect(route.slice(-3)).toEqual(['place-4', 'place-1', 'place-2']);
    }
    expect(map.roads.filter(({ a, b }) => passages.has(a) || passages.has(b))).toHaveLength(2);
  });

  it('is always the same for the same places', () => {
    expect(mapOf(slugs(8), sheet)).toEqual(mapOf(slugs(8), sheet));
  });

  it('has roads between places that there are, no two between the same', () => {
    const { roads } = mapOf(slugs(8), sheet);
    const known = new Set(slugs(8));
    expect(roads.length).toBeGreaterThan(5);
    expect(roads.every(({ a, b }) => known.has(a) && known.has(b) && a < b)).toBe(true);
    expect(new Set(roads.map(({ a, b }) => `${a} ${b}`)).size).toBe(roads.length);
  });
});

it('a walk begins and ends at its places, by the same road there and back', () => {
  const a = { slug: 'a', x: 10, y: 20 };
  const b = { slug: 'b', x: 300, y: 400 };
  expect(along(a, b, 0)).toMatchObject({ x: 10, y: 20 });
  expect(along(a, b, 1)).toMatchObject({ x: 300, y: 400 });
  const there = along(a, b, 0.3);
  const back = along(b, a, 0.7);
  expect(Math.hypot(there.x - back.x, there.y - back.y)).toBeLessThan(0.001);
});

it('a pace is read in each of its units', () => {
  expect(['0', '300ms', '12s'].map(msOfPace)).toEqual([0, 300, 12_000]);
});

it('places look like what they are called, else like what is said of them', () => {
  expect(landmarkOf('Great Library', 'In a tower.')).toBe('books');
  expect(landmarkOf('Hagrid’s hut', '')).toBe('hut');
  expect(landmarkOf('The old place', 'A greenhouse full of steam.')).toBe('glass');
  expect(landmarkOf('Somewhere', '')).toBe('gate');
});
