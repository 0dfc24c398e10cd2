// Handles lines that are said while an answer is being written. Such a line is sent at once, since
// it may call for help, but the server numbers an answer only when it is complete. So the line gets
// the lower order, although it began later.

import type { TalkLine } from './lines';

/** For the id of each such line, the order of the answer that it is shown below. */
export type Overtakers = Readonly<Record<string, number>>;

/**
 * Returns the people's lines that an answer to `answered` doesn't cover: those after that line, or
 * after the latest answer if that is later.
 */
export function saidSince(lines: readonly TalkLine[], answered: string | null): TalkLine[] {
  const at = lines.findLastIndex(({ id, role }) => id === answered || role === 'ai');
  return answered === null || at < 0 ? [] : lines.slice(at + 1);
}

/** The lines in the order in which they began. */
export function asBegun(lines: readonly TalkLine[], overtakers: Overtakers): TalkLine[] {
  const placeOf = ({ id, order }: TalkLine): number => {
    const answer = overtakers[id];
    return answer === undefined ? order : answer + 0.5;
  };
  return lines.toSorted((a, b) => placeOf(a) - placeOf(b));
}
