// Lays out the bond graph: characters who talk a lot are close together, and none overlap. The same bonds always
// give the same layout.

import { forceCollide, forceLink, forceManyBody, forceSimulation, forceX, forceY } from 'd3-force';
import type { Point, Size } from '../geometry';
import type { Edge } from './graph';

/** The side of the square that a face with its name takes, in pixels. */
export const NODE_PX = 88;
const PULL_TICKS = 200;
const SPREAD_TICKS = 80;

interface Node extends Point {
  name: string;
}

export function placesOf(names: readonly string[], edges: readonly Omit<Edge, 'tone'>[], sheet: Size): Map<string, Point> {
  const nodes: Node[] = names.map((name, at) => {
    const angle = (2 * Math.PI * at) / names.length;
    return { name, x: 200 * Math.sin(angle), y: -200 * Math.cos(angle) };
  });
  pull(nodes, edges);
  stretch(nodes, 'x', sheet.w);
  stretch(nodes, 'y', sheet.h);
  spread(nodes, sheet);
  return new Map(nodes.map(({ name, x, y }) => [name, { x, y }]));
}

function pull(nodes: Node[], edges: readonly Omit<Edge, 'tone'>[]): void {
  const names = new Set(nodes.map(({ name }) => name));
  const among = edges.filter(({ from, to }) => names.has(from) && names.has(to));
  const most = among.reduce((found, { lines }) => Math.max(found, lines), 1);
  const links = among.map(({ from, to, lines }) => ({ source: from, target: to, share: lines / most }));
  const bonds = forceLink<Node, (typeof links)[number]>(links)
    .id(({ name }) => name)
    .distance(NODE_PX)
    .strength(({ share }) => 0.02 + 0.15 * share);
  forceSimulation(nodes)
    .stop()
    .force('bonds', bonds)
    .force('apart', forceManyBody().strength(-600))
    .force('x', forceX().strength(0.12))
    .force('y', forceY().strength(0.12))
    .tick(PULL_TICKS);
}

/** Scales the nodes to fill the sheet along one axis. */
function stretch(nodes: Node[], axis: 'x' | 'y', lengthPx: number): void {
  const values = nodes.map((node) => node[axis]);
  const [least, span] = [Math.min(...values), Math.max(...values) - Math.min(...values)];
  for (const node of nodes) {
    node[axis] = NODE_PX / 2 + (span < 1 ? 0.5 : (node[axis] - least) / span) * (lengthPx - NODE_PX);
  }
}

function spread(nodes: Node[], { w, h }: Size): void {
  const within = (value: number, lengthPx: number): number => Math.min(lengthPx - NODE_PX / 2, Math.max(NODE_PX / 2, value));
  const simulation = forceSimulation(nodes).stop().force('room', forceCollide(NODE_PX * 0.55));
  for (let tick = 0; tick < SPREAD_TICKS; tick += 1) {
    simulation.tick();
    for (const node of nodes) [node.x, node.y] = [within(node.x, w), within(node.y, h)];
  }
}

/** An arc from one face to another, with its arrow. It bends to its right to leave room for the reverse arc. */
export function bowOf(from: Point, to: Point): { path: string; arrow: string } {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const length = Math.max(1, Math.hypot(dx, dy));
  const bend = (14 + length * 0.06) / length;
  const middle = { x: from.x + dx / 2, y: from.y + dy / 2 };
  return {
    path: `M${from.x} ${from.y}Q${middle.x - dy * bend} ${middle.y + dx * bend} ${to.x} ${to.y}`,
    arrow: `translate(${middle.x - (dy * bend) / 2} ${middle.y + (dx * bend) / 2}) rotate(${(Math.atan2(dy, dx) * 180) / Math.PI})`,
  };
}
