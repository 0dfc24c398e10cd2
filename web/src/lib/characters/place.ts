// Where the user has left the list of characters for a talk, so that the way back leads there.

import { perVisitor } from '../me.svelte';

interface ListPlace {
  address: string;
  /** How many characters the list had loaded. */
  length: number;
  scrolled: number;
  /** The id of the character who was chosen. */
  chosen: string;
}

export const listPlace = perVisitor((): { left: ListPlace | null } => ({ left: null }));
