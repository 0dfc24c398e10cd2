// What goes over the WebSocket of a talk. A room's frames are those of a chat, with seats.

import type { WireLine } from './lines';
import type { Member } from './rooms';

export type PlayerValues = Readonly<Record<string, number | boolean>>;

export type Frame =
  | { type: 'connection'; session_id: string; character?: string; members?: Member[] }
  | { type: 'presence'; members: Member[] }
  | { type: 'outdated' }
  | ({ type: 'echo' | 'ai_response' | 'changed' } & WireLine)
  | { type: 'typing'; seat?: number }
  | { type: 'delta'; seat?: number; answers?: string; content: string }
  | { type: 'rewriting'; line: string; continues: boolean }
  | { type: 'rewrite_delta'; line: string; content: string }
  | { type: 'status'; state: string; cause?: string; quota_returns_at?: string; message: string; over: boolean }
  | { type: 'branched'; branch: string }
  | { type: 'help'; answers: string; content: string; emergency?: boolean }
  | { type: 'values'; values: PlayerValues }
  | { type: 'error'; code: string; message: string; retry_after?: number | null; help?: string };

/** What a person does with a line that was said. */
export type Command =
  | { type: 'regenerate'; line: string; instruction?: string }
  | { type: 'continue' | 'branch'; line: string }
  | { type: 'delete'; line: string; keep_branches?: true }
  | { type: 'choose'; line: string; version: number };

/** A line that the server does not have yet. Its id makes it safe to resend. */
export interface UnsentLine {
  id: string;
  content: string;
  /** The seats of the only members who should hear it. */
  whisper?: readonly number[];
  /** The seats of those who should answer a line that is said aloud. */
  to?: readonly number[];
}

/** An empty line asks a character to go on. It is neither stored nor echoed. */
type EmptyLine = { content: ''; to?: readonly number[] };

export type SentFrame = UnsentLine | EmptyLine | Command | { type: 'stop' } | { type: 'leave' | 'return'; who?: number };

/**
 * The close codes with which the server ends a connection permanently. After any other code the
 * page reconnects.
 */
export const CLOSED = { nobody: 4401, forbidden: 4403, unknown: 4404, gone: 4410 } as const;

/** Replacements for server messages that are meant for programs. */
export const REFUSALS: Readonly<Record<string, string>> = {
  too_long: 'That is too long. Shorten it, or send it in parts.',
  internal: 'The server couldn’t handle this line. Send it again.',
  players_only_play: 'In this game you can only talk and read.',
  not_owner: 'You can’t change somebody else’s line.',
  account_required: 'You need an account for that. Choose “Keep this talk” to sign up.',
  guest_lines_spent: 'Your lines as a guest are used up. Choose “Keep this talk” to sign up and continue.',
};

/** Parses one frame; null if it is invalid. Frames of a type that this page doesn't know match no case. */
export function parse(data: unknown): Frame | null {
  if (typeof data !== 'string') return null;
  try {
    const frame = JSON.parse(data) as Partial<Record<'type' | 'id' | 'content', unknown>> | null;
    if (typeof frame?.type !== 'string') return null;
    const isLine = ['echo', 'ai_response', 'changed'].includes(frame.type);
    return isLine && (typeof frame.id !== 'string' || typeof frame.content !== 'string') ? null : (frame as Frame);
  } catch {
    return null;
  }
}
