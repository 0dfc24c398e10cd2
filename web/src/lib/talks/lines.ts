// A line of a talk, for two or at a table: its order, and who heard it.

import type { Member } from './rooms';

/** Who said a line at a table, and who heard it. */
export interface Seating {
  seat: number;
  from: string;
  to: readonly string[];
  isWhisper: boolean;
  heardBy: readonly string[];
}

export interface TalkLine {
  id: string;
  order: number;
  role: 'user' | 'ai';
  text: string;
  at: string;
  /** A script spoke in place of a language model. */
  isFallback: boolean;
  /** Only its place is left. */
  isDeleted: boolean;
  /** How many versions it has where it was answered anew, and which one is shown, from 0. */
  versions: { count: number; chosen: number } | null;
  /** Where help is to be had, beside a line that speaks of killing or harming oneself. */
  help: string | null;
  /** Null in a talk for two. */
  seating: Seating | null;
}

/** A line as frames and lists of both protocols have it. */
export interface WireLine {
  id: string;
  order: number;
  role: string;
  content: string;
  timestamp: string;
  fallback?: boolean;
  deleted?: boolean | null;
  versions?: readonly string[] | null;
  chosen?: number | null;
  help?: string | null;
  seat?: number;
  from?: string;
  to?: readonly string[];
  whisper?: boolean;
  heard_by?: readonly string[];
}

export function lineOf(wire: WireLine): TalkLine {
  const count = wire.versions?.length ?? 0;
  const { seat, from = '', to = [], whisper = false, heard_by = [] } = wire;
  return {
    id: wire.id,
    order: wire.order,
    role: wire.role === 'ai' ? 'ai' : 'user',
    text: wire.content,
    at: wire.timestamp,
    isFallback: wire.fallback === true,
    isDeleted: wire.deleted === true,
    versions: count > 1 ? { count, chosen: wire.chosen ?? 0 } : null,
    help: wire.help ?? null,
    seating: seat === undefined ? null : { seat, from, to, isWhisper: whisper, heardBy: heard_by },
  };
}

/** Both together by their order, each line once: as `lines` has it. */
export function merged(lines: readonly TalkLine[], more: readonly TalkLine[]): TalkLine[] {
  const byId = new Map([...more, ...lines].map((line) => [line.id, line]));
  return [...byId.values()].sort((a, b) => a.order - b.order);
}

/** The same lines, some in a newer state. Help stays beside its line, since a frame tells of it only once. */
export function updated(lines: readonly TalkLine[], newer: readonly TalkLine[]): TalkLine[] {
  const byId = new Map(newer.map((line) => [line.id, line]));
  return lines.map((line) => {
    const now = byId.get(line.id);
    return now ? { ...now, help: now.help ?? line.help } : line;
  });
}

/** Who heard a line beside its speaker, and who did not. */
export function audienceOf({ seat, from, heardBy }: Seating, members: readonly Member[]): { heard: string[]; missed: string[] } {
  const heard = heardBy.filter((name) => name !== from);
  return { heard, missed: members.filter((member) => member.seat !== seat && !heard.includes(member.name)).map(({ name }) => name) };
}

/** The same told the shorter way; null where every member heard it. */
export function audienceInShort(seating: Seating, members: readonly Member[]): { words: string; names: string[] } | null {
  const { heard, missed } = audienceOf(seating, members);
  if (missed.length === 0) return null;
  if (!seating.isWhisper && heard.length >= missed.length) return { words: 'Not heard by', names: missed };
  return { words: heard.length > 0 ? 'Heard only by' : 'Heard by', names: heard };
}

/** What an address ends in to lead to a line. */
export const anchorOf = (line: string): string => `m-${line}`;
export const lineOfHash = (hash: string): string | null => /^#m-([0-9a-f-]{36})$/i.exec(hash)?.[1]?.toLowerCase() ?? null;
