// Limits on what is typed or pasted. The attribute `maxlength` is never used, because it cuts a pasted text in silence.

import type { Attachment } from 'svelte/attachments';
import { plural } from './format';

/** Keeps a field's form from being sent while `value` is too long, and says so at the field. */
export function lengthLimit(value: string, charsMax: number): Attachment<HTMLInputElement | HTMLTextAreaElement> {
  return (field) => {
    const excess = [...value].length - charsMax;
    field.setCustomValidity(excess > 0 ? `This is too long by ${plural(excess, 'letter')}. Shorten it to ${charsMax}.` : '');
    if (excess > 0 && field === document.activeElement) field.reportValidity();
  };
}

/** Like `lengthLimit`, for a list that is typed with commas. */
export function listLimit(items: readonly string[], itemsMax: number, charsMax: number): Attachment<HTMLTextAreaElement> {
  return (field) => {
    const fits = items.length <= itemsMax && items.every((item) => [...item].length <= charsMax);
    field.setCustomValidity(fits ? '' : `List up to ${itemsMax} things, each of at most ${charsMax} letters.`);
  };
}

/** How many characters at the end of a text don't fit into this many bytes. */
export function charsBeyond(text: string, bytesMax: number): number {
  if (text.length * 3 <= bytesMax) return 0;
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(bytesMax));
  return [...text.slice(read)].length;
}
