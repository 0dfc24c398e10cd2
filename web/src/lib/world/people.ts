// A one-sentence description of a character.

import type { Character } from '../api/client';
import { names } from '../format';

export function introductionOf({ about, likes }: Character): string {
  return about?.trim() || (likes.length > 0 ? `Likes ${names(likes.slice(0, 3))}.` : '');
}
