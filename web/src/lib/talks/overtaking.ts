// A line that is said while an answer is being written. It goes to the server at once, since it may call for help, and
// the server numbers an answer only when it is whole. So the line has the lower number, though it came later.

import type { TalkLine } from './lines';

/** For the id of each such line, the order of the answer that it is shown below. */
export type Overtakers = Readonly<Record<string, number>>;

/** The people's lines that an answer to the line `answered` doesn't cover: those since then, or since another's answer to it. */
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
