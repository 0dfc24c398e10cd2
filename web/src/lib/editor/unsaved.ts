// Unsaved work on world files. It outlasts navigation and reloads in this tab, and the browser asks before the tab is closed.

import { loadDraft, saveDraft } from '../you/drafts';
import type { Unsaved } from './draft.svelte';

/** An operator on the server's own machine has no account. */
const OWNER = 'operator';

/** Holds the work even if the browser's storage is full. */
const held = new Map<string, Unsaved>();

addEventListener('beforeunload', (event) => {
  if (held.size > 0) event.preventDefault();
});

export const unsavedOf = (world: string): Unsaved | null => held.get(world) ?? loadDraft<Unsaved>(OWNER, `world.${world}`);

/** Null deletes it. */
export function keepUnsaved(world: string, unsaved: Unsaved | null): void {
  if (unsaved === null) held.delete(world);
  else held.set(world, unsaved);
  saveDraft(OWNER, `world.${world}`, unsaved);
}
