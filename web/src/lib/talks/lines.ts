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

const WITHHELD = ['taken_back', 'removed', 'hidden', 'filtered', 'cleared', 'forgotten', 'rewound', 'alarm', 'private'] as const;
/** Why a line is left out of the characters' prompts. */
export type Withheld = (typeof WITHHELD)[number];

export interface TalkLine {
  id: string;
  order: number;
  /** `narrator` marks a line that describes an event and has no speaker. */
  role: 'user' | 'ai' | 'narrator';
  text: string;
  at: string;
  /** A script spoke in place of a language model. */
  isFallback: boolean;
  /** The text was cut off at the length limit. */
  isTruncated: boolean;
  /** A script wrote it without understanding the line that it answers. */
  isUnmatched: boolean;
  /** The character took an action with it. */
  hasAction: boolean;
  /** The character tried an action with it that was refused. */
  hasRefusedAction: boolean;
  /** Its prompt lacked a part of the story. */
  hasGap: boolean;
  /** The line was deleted; only its place remains. */
  isDeleted: boolean;
  /** How many versions it has if it was regenerated, and which one is shown, from 0. */
  versions: { count: number; chosen: number } | null;
  /** Where to get help, shown beside a line that speaks of a danger. */
  help: string | null;
  /** That help is for a medical emergency, which lasts until the person ends it. */
  isEmergency: boolean;
  withheld: Withheld | null;
  /** In a talk for two, the name under which the person said it, if they have changed persona since. */
  formerName: string | null;
  /** Null in a talk for two. */
  seating: Seating | null;
}

/** A line as it appears in the frames and lists of both protocols. */
export interface WireLine {
  id: string;
  order: number;
  role: string;
  content: string;
  timestamp: string;
  fallback?: boolean;
  truncated?: boolean;
  unmatched?: boolean;
  actions?: readonly unknown[];
  refused?: boolean;
  gap?: boolean;
  narration?: boolean;
  deleted?: boolean | null;
  versions?: readonly string[] | null;
  chosen?: number | null;
  help?: string | null;
  emergency?: boolean;
  /** Only lists have it. */
  withheld?: string | null;
  seat?: number;
  from?: string | null;
  to?: readonly string[];
  whisper?: boolean;
  heard_by?: readonly string[];
}

export function lineOf(wire: WireLine): TalkLine {
  const count = wire.versions?.length ?? 0;
  const { seat, from = null, to = [], whisper = false, heard_by = [] } = wire;
  return {
    id: wire.id,
    order: wire.order,
    role: wire.narration ? 'narrator' : wire.role === 'ai' ? 'ai' : 'user',
    text: wire.content,
    at: wire.timestamp,
    isFallback: wire.fallback === true,
    isTruncated: wire.truncated === true,
    isUnmatched: wire.unmatched === true,
    hasAction: (wire.actions?.length ?? 0) > 0,
    hasRefusedAction: wire.refused === true,
    hasGap: wire.gap === true,
    isDeleted: wire.deleted === true,
    versions: count > 1 ? { count, chosen: wire.chosen ?? 0 } : null,
    help: wire.help ?? null,
    isEmergency: wire.emergency === true,
    withheld: WITHHELD.find((reason) => reason === wire.withheld) ?? null,
    formerName: seat === undefined && wire.role === 'user' ? from : null,
    seating: seat === undefined ? null : { seat, from: from ?? '', to, isWhisper: whisper, heardBy: heard_by },
  };
}

/** Merges both by order, without duplicates. The version in `lines` wins. */
export function merged(lines: readonly TalkLine[], more: readonly TalkLine[]): TalkLine[] {
  const byId = new Map([...more, ...lines].map((line) => [line.id, line]));
  return [...byId.values()].sort((a, b) => a.order - b.order);
}

/**
 * Replaces lines with their newer versions. This drops a line's help note; if it still needs one,
 * the server sends it again.
 */
export function updated(lines: readonly TalkLine[], newer: readonly TalkLine[]): TalkLine[] {
  const byId = new Map(newer.map((line) => [line.id, line]));
  return lines.map((line) => byId.get(line.id) ?? line);
}

/** Returns `line` with the marks of `source`, or the same object if they don't differ. */
export function withMarks(line: TalkLine, { withheld, formerName, seating }: TalkLine): TalkLine {
  if (line.withheld === withheld && line.formerName === formerName && line.seating?.from === seating?.from && line.seating?.to.join() === seating?.to.join()) return line;
  return { ...line, withheld, formerName, seating: line.seating && seating && { ...line.seating, from: seating.from, to: seating.to } };
}

/** Replaces all lines whose order is between `from` and `through`, inclusive, with `fresh`. */
export function renewed(lines: readonly TalkLine[], fresh: readonly TalkLine[], from: number, through: number): TalkLine[] {
  const isWithin = ({ order }: TalkLine): boolean => order >= from && order <= through;
  const ids = new Set(fresh.map(({ id }) => id));
  const kept = lines.filter((line) => !isWithin(line) || ids.has(line.id));
  return merged(updated(kept, fresh), fresh.filter(isWithin));
}

/**
 * Updates the names of the listeners who were renamed between `before` and `now`. The speaker's and the addressees' names stay,
 * because a line keeps the persona under which it was said.
 */
export function renamed(lines: readonly TalkLine[], before: readonly Member[], now: readonly Member[]): readonly TalkLine[] {
  const changes = before.flatMap(({ seat, name }) => now.filter((one) => one.seat === seat && one.name !== name).map((one) => [name, one.name] as const));
  if (changes.length === 0) return lines;
  const names = new Map(changes);
  const called = (name: string): string => names.get(name) ?? name;
  return lines.map(({ seating, ...line }) => ({
    ...line,
    seating: seating && { ...seating, heardBy: seating.heardBy.map(called) },
  }));
}

/** Who heard a line besides its speaker, and who did not. */
export function audienceOf({ seat, from, heardBy }: Seating, members: readonly Member[]): { heard: string[]; missed: string[] } {
  const speaker = members.find((member) => member.seat === seat)?.name ?? from;
  const heard = heardBy.filter((name) => name !== speaker);
  return { heard, missed: members.filter((member) => member.seat !== seat && !heard.includes(member.name)).map(({ name }) => name) };
}

/**
 * Summarises the audience by listing who heard the line or who missed it, whichever is shorter.
 * Null if every member heard it.
 */
export function audienceInShort(seating: Seating, members: readonly Member[]): { words: string; names: string[] } | null {
  const { heard, missed } = audienceOf(seating, members);
  if (missed.length === 0) return null;
  if (!seating.isWhisper && heard.length >= missed.length) return { words: 'Not heard by', names: missed };
  return { words: heard.length > 0 ? 'Heard only by' : 'Heard by', names: heard };
}

/** The URL fragment that links to a line. */
export const anchorOf = (line: string): string => `m-${line}`;
export const lineOfHash = (hash: string): string | null => /^#m-([0-9a-f-]{36})$/i.exec(hash)?.[1]?.toLowerCase() ?? null;
