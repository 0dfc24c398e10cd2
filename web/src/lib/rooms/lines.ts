// The order of a room's lines, and who heard them.

import type { Member, RoomLine } from '../talks/rooms';

/** Both together by their order, each line once. */
export function merged(lines: readonly RoomLine[], more: readonly RoomLine[]): RoomLine[] {
  const byId = new Map([...more, ...lines].map((line) => [line.id, line]));
  return [...byId.values()].sort((a, b) => a.order - b.order);
}

export interface Audience {
  /** The names are of those who heard it, or else of those who did not. */
  heard: boolean;
  names: readonly string[];
}

/** Who heard a line beside its speaker, told the shorter way; null where every member did. */
export function audienceOf(line: RoomLine, members: readonly Member[]): Audience | null {
  const heard = line.heard_by.filter((name) => name !== line.from);
  const missed = members.filter(({ name, seat }) => seat !== line.seat && !heard.includes(name)).map(({ name }) => name);
  if (missed.length === 0) return null;
  return line.whisper || heard.length < missed.length ? { heard: true, names: heard } : { heard: false, names: missed };
}
