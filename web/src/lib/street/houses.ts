// A row of houses with a window for everybody who lives in the street.

import type { Point, Size } from '../geometry';

export interface House extends Point, Size {
  /** The height of its roof, which extends upwards from `y`. */
  roof: number;
}

export interface Street {
  houses: readonly House[];
  /** Upper left corners, floor by floor from the ground: the first ones are occupied. */
  windows: readonly Point[];
  /** Side of a window. */
  side: number;
  /** Whether there is room for a name below each window. */
  isNamed: boolean;
}

const SIDE_MAX = 88;
const SIDE_MIN = 3;
const NAMED_FROM = 38;
const NAME_PX = 16;
/** How many floors lower than the tallest each house is, from left to right. */
const LOWER = [1, 0, 2, 0, 1, 1, 0, 2];

function streetWith(side: number, { w, h }: Size): Street {
  const isNamed = side >= NAMED_FROM;
  const gap = Math.max(2, Math.round(side * 0.3));
  const cell = { w: side + gap, h: side + gap + (isNamed ? NAME_PX : 0) };
  const across = w / cell.w > 28 ? 5 : w / cell.w > 13 ? 3 : 2;
  const width = across * cell.w + gap;
  const roof = Math.min(width * 0.28, h * 0.13);
  const count = Math.max(1, Math.floor((w - 8) / width));
  const highest = Math.floor((h - roof - gap - 8) / cell.h);
  const left = (w - count * width) / 2;
  const floorsOf = (house: number): number => Math.max(Math.min(highest, 2), highest - Math.min(LOWER[house % LOWER.length] ?? 0, Math.ceil(highest / 4)));
  const houses = Array.from({ length: count }, (_, house) => {
    const height = floorsOf(house) * cell.h + gap;
    return { x: left + house * width, y: h - height, w: width, h: height, roof };
  });
  const windows: Point[] = [];
  for (let floor = 1; floor <= highest; floor += 1) {
    for (const [house, { x }] of houses.entries()) {
      if (floor > floorsOf(house)) continue;
      for (let n = 0; n < across; n += 1) windows.push({ x: x + gap + n * cell.w, y: h - floor * cell.h });
    }
  }
  return { houses, windows, side, isNamed };
}

/** The street with the largest windows that has one for each of `residents`. */
export function streetOf(residents: number, size: Size): Street {
  for (let side = SIDE_MAX; ; side -= side > 30 ? 2 : 1) {
    const street = streetWith(side, size);
    if (street.windows.length >= Math.max(6, residents) || side <= SIDE_MIN) return street;
  }
}
