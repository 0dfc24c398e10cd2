import type { Message } from '../api/client';

/** A line to the others, gossip, or a comment from outside. */
export type NoteKind = 'line' | 'whisper' | 'aside';

export function noteKind(message: Message): NoteKind {
  if (message.kind === 'aside') return 'aside';
  return message.conversationKind === 'side' ? 'whisper' : 'line';
}
