import { describe, expect, it } from 'vitest';
import { streetOf } from './houses';

describe.each([{ w: 360, h: 150 }, { w: 880, h: 460 }, { w: 1_900, h: 1_000 }])('a street of $w × $h', (size) => {
  it.each([0, 1, 20, 60, 400])('has a window for each of %i residents, all in bounds and none overlapping', (residents) => {
    const { windows, side } = streetOf(residents, size);
    expect(windows.length).toBeGreaterThanOrEqual(residents);
    expect(windows.every(({ x, y }) => x >= 0 && y >= 0 && x + side <= size.w && y + side <= size.h)).toBe(true);
    expect(windows.some((a, i) => windows.slice(0, i).some((b) => Math.abs(a.x - b.x) < side && Math.abs(a.y - b.y) < side))).toBe(false);
  });
});
