// Who writes what characters say among themselves.

import type { World } from '../api/client';

/** The server marks the id of a conversation that is to use no model (`ConversationId::scripted_if`). */
export const isScripted = (conversation: string): boolean => conversation.startsWith('-85c2-9d', 13);

/** It speaks of new lines only: earlier ones may be from before the model. */
export function whoSpeaks({ model, ownLife }: World): string {
  if (!ownLife?.usesModel) return 'Scripted voices';
  const name = model ?? 'a model';
  return ownLife.scriptedWhenWatched ? `Scripted; on request ${name}` : `From now on: ${name}`;
}
