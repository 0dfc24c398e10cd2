// Avatars: the picture from a character's card, or a portrait drawn from the name in the style of the
// bundled casts. They load after the first view, so each face shows its initials first.

import { DRAWN } from './pictures';

const drawn = new Map<string, string>();
const pending = new Map<string, Promise<string>>();
/** How many portraits are cached. */
const DRAWN_MAX = 400;
/** Side of a portrait in pixels: sharp on the largest face of a dense screen. */
const SIDE = 256;

/** Faces are cached by their picture's URL, or by the name they are drawn from. */
const keyOf = (name: string, card: string): string => card || `\n${name}`;

/** The cached face for a name. */
export const known = (name: string, card: string): string | null => drawn.get(keyOf(name, card)) ?? null;

/** The face for this name, as an image URL. The same name always gets the same face. */
export async function portrait(name: string, card: string): Promise<string> {
  const key = keyOf(name, card);
  const known = drawn.get(key);
  if (known !== undefined) return known;
  const begun = pending.get(key) ?? paint(key, name, card);
  pending.set(key, begun);
  try {
    return await begun;
  } finally {
    pending.delete(key);
  }
}

async function paint(key: string, name: string, card: string): Promise<string> {
  const picture = await (card === DRAWN ? ink(name) : bitmap(card));
  if (drawn.size >= DRAWN_MAX) {
    const [oldest, address] = drawn.entries().next().value ?? ['', ''];
    drawn.delete(oldest);
    URL.revokeObjectURL(address);
  }
  drawn.set(key, picture);
  return picture;
}

async function ink(name: string): Promise<string> {
  const { stranger } = await import('../../../worlds/faces/drawing/stranger.mjs');
  return bitmap(`data:image/svg+xml,${encodeURIComponent(stranger(name))}`);
}

/**
 * Renders a drawing to a round bitmap. A face is shown hundreds of times, so it is drawn and clipped once: clipping in
 * the browser costs a little on every frame.
 */
async function bitmap(drawing: string): Promise<string> {
  const image = new Image();
  image.src = drawing;
  await image.decode();
  const canvas = document.createElement('canvas');
  canvas.width = SIDE;
  canvas.height = SIDE;
  const context = canvas.getContext('2d');
  context?.arc(SIDE / 2, SIDE / 2, SIDE / 2, 0, 2 * Math.PI);
  context?.clip();
  // Cards are in portrait format, with the face near the top.
  const side = Math.max(1, Math.min(image.naturalWidth, image.naturalHeight));
  const left = (image.naturalWidth - side) / 2;
  const top = Math.max(0, image.naturalHeight - side) * 0.2;
  context?.drawImage(image, left, top, side, side, 0, 0, SIDE, SIDE);
  const blob = await new Promise<Blob | null>((done) => canvas.toBlob(done));
  return blob === null ? drawing : URL.createObjectURL(blob);
}

/** Up to two initials, shown where there is no picture. */
export function initials(name: string): string {
  const words = name.replace(/ \(\d+\)$/, '').match(/[\p{L}\p{N}]+/gu) ?? [];
  return words
    .slice(0, 2)
    .map((word) => [...word][0]?.toUpperCase() ?? '')
    .join('');
}

/** One of `count` tints, always the same for a name. */
export function tint(name: string, count: number): number {
  let hash = 2166136261;
  for (const char of name) hash = Math.imul(hash ^ (char.codePointAt(0) ?? 0), 16777619);
  return (hash >>> 0) % count;
}
