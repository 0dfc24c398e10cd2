// The look of a companion whose character has no picture. The kind of creature depends on the character, the rest on
// the companion. It is derived from the two names alone, so it never changes.

export interface Looks {
  body: number;
  ears: number;
  pattern: number;
  /** Index into {@link HUES}. */
  hue: number;
  /** How light the coat is. */
  shade: number;
  /** What it wears. */
  wears: number;
}

export const BODIES = 5;
export const EARS = 7;
export const PATTERNS = 4;
/** Coat hues in degrees, spaced more closely where the eye distinguishes colours better. */
export const HUES = [5, 28, 50, 75, 100, 130, 155, 185, 225, 260, 295, 320, 345];
export const SHADES = 3;
export const WEARS = 8;

/** FNV-1a, mixed once more. */
export function hashOf(name: string): number {
  let hash = 0x811c9dc5;
  for (const char of name) hash = Math.imul(hash ^ (char.codePointAt(0) ?? 0), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return (hash ^ (hash >>> 12)) >>> 0;
}

/** The finaliser of MurmurHash3, so that names which differ by one letter get unrelated hashes. */
function mixed(hash: number): number {
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

export function looksOf(character: string, creature: string): Looks {
  const [sort, own] = [hashOf(character), mixed(hashOf(creature))];
  return {
    body: (sort >>> 4) % BODIES,
    ears: (sort >>> 10) % EARS,
    pattern: (sort >>> 17) % PATTERNS,
    hue: own % HUES.length,
    shade: (own >>> 8) % SHADES,
    wears: (own >>> 16) % WEARS,
  };
}
