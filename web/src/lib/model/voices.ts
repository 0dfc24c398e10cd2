// Who writes what characters say among themselves.

import type { World } from '../api/client';
import { timeOfDay } from '../format';

/**
 * The server marks the id of a conversation that must not use a model
 * (`ConversationId::scripted_if`).
 */
export const isScripted = (conversation: string): boolean => conversation.startsWith('-85c2-9d', 13);

/** Describes who writes new lines. Earlier lines may date from before the model was connected. */
export function whoSpeaks({ ownLife }: Pick<World, 'ownLife'>): string {
  if (!ownLife?.usesModel) return 'Scripted lines';
  if (ownLife.spentUntil) return `Today’s calls are spent until ${timeOfDay(ownLife.spentUntil)}`;
  const name = ownLife.model ?? 'a model';
  if (ownLife.scriptedWhenWatched) return `Scripted; on request ${name}`;
  return ownLife.partlyScripted ? `Scripts and ${name}` : `From now on: ${name}`;
}
