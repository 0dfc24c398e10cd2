// What goes over the WebSocket of a room.

import type { Member, RoomLine } from '../talks/rooms';

export type RoomFrame =
  | { type: 'connection' | 'presence'; members: Member[] }
  | ({ type: 'echo' | 'ai_response' } & RoomLine)
  | { type: 'typing'; from: string; seat: number }
  | { type: 'delta'; from: string; seat: number; content: string }
  | { type: 'status'; state: string; message: string; over: boolean }
  | { type: 'help'; answers: string; content: string }
  | { type: 'error'; code: string; message: string; retry_after?: number | null };

/** `whisper` and `who` are seats. */
export type SentFrame =
  | { id: string; content: string; whisper?: readonly number[] }
  | { type: 'leave' | 'return'; who?: number }
  | { type: 'stop' };
