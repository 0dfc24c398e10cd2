// Where the places of a world lie on its map. A world file doesn't specify that: the map is drawn
// from the names, always the same for the same names and sheet.

import type { Point, Size } from '../geometry';

export interface Site extends Point {
  slug: string;
}

/** For each place that is reached only by way of another, the slug of that other place. */
export type Passages = ReadonlyMap<string, string>;

export interface Road {
  a: string;
  b: string;
  /** From a to b, bent a little. */
  via: Point;
}

export interface Geography {
  sites: readonly Site[];
  /** The room that each place has to itself. */
  cell: Size;
  roads: readonly Road[];
  /** The coast, as points around the land. */
  coast: readonly Point[];
  /** Empty land, where hills and trees are drawn. */
  wilds: readonly (Point & { kind: 'hill' | 'tree' | 'pine' })[];
}

/** A random generator seeded from a text, so that the map is the same each time (mulberry32). */
export function diceOf(text: string): () => number {
  let seed = 0x9e3779b9;
  for (const char of text) seed = Math.imul(seed ^ (char.codePointAt(0) ?? 0), 0x85ebca6b) >>> 0;
  return () => {
    seed = (seed + 0x6d2b79f5) | 0;
    let t = Math.imul(seed ^ (seed >>> 15), 1 | seed);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 4_294_967_296;
  };
}

/** Roads that leave a place, besides those that come from elsewhere. */
const ROADS_EACH = 2;
const WILDS_PER_PLACE = 5;
const PIXELS_PER_WILD = 16_000;

export function mapOf(slugs: readonly string[], sheet: Size, passages: Passages = new Map()): Geography {
  const onMap = new Map([...passages].filter(([, passage]) => slugs.includes(passage)));
  const sites = sitesOf(inWalkingOrder(slugs, onMap), sheet);
  const roads = roadsOf(sites, onMap);
  const { columns, rows } = gridOf(slugs.length, sheet);
  const cell = { w: sheet.w / columns, h: sheet.h / rows };
  return { sites, cell, roads, coast: coastOf(slugs, sheet), wilds: wildsOf(sites, sheet) };
}

/** The places with each passage last among its neighbours, and directly followed by the places that lie behind it. */
function inWalkingOrder(slugs: readonly string[], passages: Passages, after?: string): string[] {
  const branches = slugs.filter((slug) => passages.get(slug) === after).map((slug) => [slug, ...inWalkingOrder(slugs, passages, slug)]);
  return branches.sort((a, b) => a.length - b.length).flat();
}

function gridOf(count: number, { w, h }: Size): { columns: number; rows: number } {
  const columns = Math.max(1, Math.min(count, Math.round(Math.sqrt((count * w) / Math.max(1, h)))));
  return { columns, rows: Math.ceil(count / columns) };
}

/**
 * Places in loose rows of about the same length: apart from each other, and none exactly in line with another. Every
 * second row runs backwards, so that each place is next to the one before it.
 */
function sitesOf(slugs: readonly string[], { w, h }: Size): Site[] {
  const { rows } = gridOf(slugs.length, { w, h });
  const startOf = (row: number): number => Math.round((row * slugs.length) / rows);
  const margin = w * 0.02;
  return slugs.map((slug, i) => {
    const dice = diceOf(slug);
    const row = Array.from({ length: rows }, (_, at) => at).findLast((at) => startOf(at) <= i) ?? 0;
    const inRow = startOf(row + 1) - startOf(row);
    const cell = { w: (w - 2 * margin) / inRow, h: h / rows };
    const column = row % 2 === 0 ? i - startOf(row) : startOf(row + 1) - 1 - i;
    const jitter = (room: number): number => (dice() - 0.5) * room;
    return {
      slug,
      x: margin + cell.w * (column + 0.5) + jitter(Math.min(cell.w * 0.14, 110)),
      y: cell.h * (row + 0.36) + jitter(cell.h * 0.12),
    };
  });
}

/** A place behind a passage has a road to that passage. The others have roads to their nearest neighbours. */
function roadsOf(all: readonly Site[], passages: Passages): Road[] {
  const roads = new Map<string, Road>();
  const build = (a: Site, b: Site): void => {
    const [first, second] = a.slug < b.slug ? [a, b] : [b, a];
    roads.set(`${first.slug}\n${second.slug}`, { a: first.slug, b: second.slug, via: bend(first, second) });
  };
  for (const site of all) {
    const passage = all.find(({ slug }) => slug === passages.get(site.slug));
    if (passage) build(site, passage);
  }

  const sites = all.filter(({ slug }) => !passages.has(slug));
  for (const [at, a] of sites.entries()) {
    const nearest = (some: readonly Site[]): Site[] => some.filter((b) => b !== a).sort((b, c) => apart(a, b) - apart(a, c));
    // Add one road to an earlier place, so that every place is reachable from every other.
    for (const b of [...nearest(sites).slice(0, ROADS_EACH), ...nearest(sites.slice(0, at)).slice(0, 1)]) build(a, b);
  }
  return [...roads.values()];
}

/** The places on the route with the fewest roads, including both ends. Empty if an end is not on the map. */
export function routeOf({ sites, roads }: Geography, from: string, to: string): Site[] {
  const ways = new Map([[from, [from]]]);
  for (const [here, way] of ways) {
    for (const { a, b } of roads) {
      const next = a === here ? b : b === here ? a : null;
      if (next !== null && !ways.has(next)) ways.set(next, [...way, next]);
    }
  }
  return (ways.get(to) ?? []).flatMap((slug) => sites.find((site) => site.slug === slug) ?? []);
}

/** A point beside the middle of the straight way: nobody builds roads with a ruler. */
export function bend(a: Site, b: Site): Point {
  const [first, second] = a.slug < b.slug ? [a, b] : [b, a];
  const side = (diceOf(`${first.slug} ${second.slug}`)() - 0.5) * 0.5;
  return { x: (a.x + b.x) / 2 - (second.y - first.y) * side, y: (a.y + b.y) / 2 + (second.x - first.x) * side };
}

/** The position at fraction `t` of the route from one place to another. */
export function along(a: Site, b: Site, t: number): Point {
  const via = bend(a, b);
  const u = 1 - t;
  return { x: u * u * a.x + 2 * u * t * via.x + t * t * b.x, y: u * u * a.y + 2 * u * t * via.y + t * t * b.y };
}

function coastOf(slugs: readonly string[], { w, h }: Size): Point[] {
  const dice = diceOf(slugs.join());
  const points = 26;
  return Array.from({ length: points }, (_, i) => {
    const angle = (i / points) * 2 * Math.PI;
    // A rounded rectangle (a superellipse) that fills the sheet, frayed by waves.
    const round = (value: number): number => Math.sign(value) * Math.abs(value) ** 0.38;
    const reach = 0.965 - dice() * 0.055;
    return { x: w / 2 + (round(Math.cos(angle)) * reach * w) / 2, y: h / 2 + (round(Math.sin(angle)) * reach * h) / 2 };
  });
}

function wildsOf(sites: readonly Site[], { w, h }: Size): Geography['wilds'] {
  const dice = diceOf(sites.map(({ slug }) => slug).join('/'));
  const kinds = ['hill', 'tree', 'pine'] as const;
  const wilds: (Point & { kind: 'hill' | 'tree' | 'pine' })[] = [];
  const near = Math.min(w, h) * 0.045;
  const room = Math.min(150, Math.sqrt((w * h) / Math.max(1, sites.length)) * 0.42);
  const most = Math.min(sites.length * WILDS_PER_PLACE, (w * h) / PIXELS_PER_WILD);
  for (let tries = 0; tries < sites.length * 40 && wilds.length < most; tries += 1) {
    const at = { x: w * (0.09 + dice() * 0.82), y: h * (0.1 + dice() * 0.8) };
    const kind = kinds[Math.floor(dice() * kinds.length)] ?? 'hill';
    const isFree = sites.every((site) => apart(at, { x: site.x, y: site.y + room * 0.35 }) > room);
    if (isFree && wilds.every((other) => apart(at, other) > near)) wilds.push({ ...at, kind });
  }
  return wilds.sort((a, b) => a.y - b.y);
}

const apart = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y);

/** A soft closed line through these points, as an SVG path. */
export function softLine(points: readonly Point[]): string {
  const at = (i: number): Point => points[(i + points.length) % points.length] ?? { x: 0, y: 0 };
  const half = (i: number): Point => ({ x: (at(i).x + at(i + 1).x) / 2, y: (at(i).y + at(i + 1).y) / 2 });
  const text = ({ x, y }: Point): string => `${x.toFixed(1)} ${y.toFixed(1)}`;
  return `M${text(half(-1))}${points.map((point, i) => `Q${text(point)} ${text(half(i))}`).join('')}Z`;
}
