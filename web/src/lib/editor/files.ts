// Files that are chosen in the browser. Those above the server's limits are refused here, because a browser may lose the
// answer to an upload that was cut off.

import { unrecognised } from '../api/recognise';

const MIB = 2 ** 20;
export const CARD_MIB_MAX = 32;
export const CARDS_MAX = 100;
/** Base64 makes them a third larger, and the request may have 64 MiB. */
export const CARDS_MIB_MAX = 47;
export const WORLD_MIB_MAX = 1024;
export const PICTURE_MIB_MAX = 1;
/** The longer side of a picture that had to be scaled down, in pixels. */
const PICTURE_SIDE = 1024;
const SVG_START_BYTES = 8_192;

export const CARD_TYPES = '.png,.json,.charx,.yaml,.yml';

export function checkSize(file: File, mibMax: number): void {
  if (file.size > mibMax * MIB) throw new Error(`“${file.name}” has more than ${mibMax} MiB: choose a smaller file.`);
}

/** Checks the number and the total size of the cards of a new world. */
export function checkCards(cards: readonly File[]): void {
  if (cards.length > CARDS_MAX || cards.reduce((sum, { size }) => sum + size, 0) > CARDS_MIB_MAX * MIB) {
    throw new Error(`A world begins with at most ${CARDS_MAX} cards of ${CARDS_MIB_MAX} MiB together: add the others in the editor.`);
  }
}

export function base64Of(file: Blob): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).replace(/^data:.*?(;base64,|$)/, ''));
    reader.onerror = () => reject(new Error(`${file instanceof File ? `“${file.name}”` : 'The file'} can’t be read: choose it again.`));
    reader.readAsDataURL(file);
  });
}

/** The picture itself if it is small enough and in a usual format, and otherwise a smaller copy. Refuses any other file. */
export async function fittedPicture(file: File): Promise<Blob> {
  const image = await createImageBitmap(file).catch(() => null);
  // A browser makes no bitmap of an SVG.
  if (image === null && !/^\s*(<[?!].*)?<svg[\s>]/s.test(await file.slice(0, SVG_START_BYTES).text())) throw unrecognised('a picture');

  const fits = image === null || (Math.max(image.width, image.height) <= 2 * PICTURE_SIDE && /^(image\/(png|jpeg|webp))?$/.test(file.type));
  if (fits && file.size <= PICTURE_MIB_MAX * MIB) return file;
  if (image === null) throw new Error(`“${file.name}” has more than ${PICTURE_MIB_MAX} MiB and can’t be scaled down: choose a PNG, JPEG or WebP.`);

  const scale = Math.min(1, PICTURE_SIDE / Math.max(image.width, image.height));
  const canvas = new OffscreenCanvas(Math.ceil(image.width * scale), Math.ceil(image.height * scale));
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
  // A browser that can't write WebP writes a PNG, which may still be too large.
  const scaled = await canvas.convertToBlob({ type: 'image/webp', quality: 0.9 });
  return scaled.size <= PICTURE_MIB_MAX * MIB ? scaled : canvas.convertToBlob({ type: 'image/jpeg', quality: 0.85 });
}

export function download(file: Blob, name: string): void {
  const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(file), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
