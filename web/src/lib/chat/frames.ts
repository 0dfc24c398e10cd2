// What the server says over the WebSocket of a chat.

/** A line of a session, as the page shows it. */
export interface ChatLine {
  id: string;
  role: 'user' | 'ai';
  text: string;
  /** When it was said; null while it has not come to the server yet. */
  at: string | null;
  fallback: boolean;
  /** Where help is to be had, shown beside a line that speaks of killing or harming oneself. */
  help?: string;
  /** Only its place is left. */
  deleted?: boolean;
  /** How many versions it has where it was answered anew, and which one is shown, from 0. */
  versions?: { count: number; chosen: number };
}

/** What has been done to a line, as frames and lists of lines tell it. */
export function changesOf(told: {
  deleted?: unknown;
  versions?: unknown;
  chosen?: unknown;
}): Pick<ChatLine, 'deleted' | 'versions'> {
  const count = Array.isArray(told.versions) ? told.versions.length : 0;
  return {
    ...(told.deleted === true ? { deleted: true } : {}),
    ...(count > 1 ? { versions: { count, chosen: Number(told.chosen ?? 0) } } : {}),
  };
}

/** What a person wants besides saying a line. */
export type Command =
  | { type: 'regenerate' | 'continue' | 'delete' | 'branch'; line: string }
  | { type: 'choose'; line: string; version: number }
  | { type: 'stop' };

export type Frame =
  | { what: 'connected'; session: string; character: string; resumed: boolean }
  | { what: 'line' | 'changed'; line: ChatLine }
  | { what: 'rewriting'; line: string; continues: boolean }
  | { what: 'rewritten'; line: string; text: string }
  | { what: 'status'; state: string; text: string; over: boolean }
  | { what: 'branched'; session: string }
  | { what: 'typing' }
  | { what: 'piece'; answers: string; text: string }
  | { what: 'help'; answers: string; text: string }
  | { what: 'error'; code: string; text: string; retryAfterS: number | null };

/** How the server ends a connection for good; after any other end the page connects again. */
export const CLOSED = { nobody: 4401, forbidden: 4403, unknown: 4404, gone: 4410 } as const;

/** Where the server's own words are for programs. */
export const REFUSALS: Record<string, string> = {
  too_long: 'That is too long to be said at once. Shorten it, or say it in parts.',
  internal: 'The server made a mistake with this line. Say it again.',
};

type Raw = Record<string, unknown>;
const text = (raw: Raw, key: string): string | null => (typeof raw[key] === 'string' ? raw[key] : null);

/** Reads one frame; null where this page does not know it. */
export function parse(data: unknown): Frame | null {
  const raw = object(data);
  switch (raw?.['type']) {
    case 'connection':
      return {
        what: 'connected',
        session: text(raw, 'session_id') ?? '',
        character: text(raw, 'character') ?? '',
        resumed: raw['resumed'] === true,
      };
    case 'echo':
    case 'ai_response':
    case 'changed':
      return said(raw);
    case 'rewriting':
      return { what: 'rewriting', line: text(raw, 'line') ?? '', continues: raw['continues'] === true };
    case 'rewrite_delta':
      return { what: 'rewritten', line: text(raw, 'line') ?? '', text: text(raw, 'content') ?? '' };
    case 'status':
      return { what: 'status', state: text(raw, 'state') ?? '', text: text(raw, 'message') ?? '', over: raw['over'] === true };
    case 'branched':
      return { what: 'branched', session: text(raw, 'branch') ?? '' };
    case 'typing':
      return { what: 'typing' };
    case 'delta':
      return { what: 'piece', answers: text(raw, 'answers') ?? '', text: text(raw, 'content') ?? '' };
    case 'help':
      return { what: 'help', answers: text(raw, 'answers') ?? '', text: text(raw, 'content') ?? '' };
    case 'error':
      return {
        what: 'error',
        code: text(raw, 'code') ?? 'unknown',
        text: text(raw, 'message') ?? 'Something went wrong.',
        retryAfterS: typeof raw['retry_after'] === 'number' ? raw['retry_after'] : null,
      };
    default:
      return null;
  }
}

function said(raw: Raw): Frame | null {
  const id = text(raw, 'id');
  const content = text(raw, 'content');
  if (id === null || content === null) return null;
  const role = raw['type'] === 'echo' || raw['role'] === 'user' ? 'user' : 'ai';
  const line: ChatLine = { id, role, text: content, at: text(raw, 'timestamp'), fallback: raw['fallback'] === true, ...changesOf(raw) };
  return { what: raw['type'] === 'changed' ? 'changed' : 'line', line };
}

function object(data: unknown): Raw | null {
  if (typeof data !== 'string') return null;
  try {
    const value: unknown = JSON.parse(data);
    return typeof value === 'object' && value !== null ? (value as Raw) : null;
  } catch {
    return null;
  }
}
