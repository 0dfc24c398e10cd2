// Where the notes with help stand among the lines of a talk.

import type { TalkLine } from './lines';

type NotedLine = Pick<TalkLine, 'id' | 'role' | 'help' | 'isDeleted'>;

/**
 * The help to show below each line, by its id, in the order of `lines`. A line's help stands below the answers to it,
 * so that a long answer doesn't push it out of view, and so that help which arrives after the answer is seen.
 */
export function helpBelow(lines: readonly NotedLine[]): Map<string, string> {
  const below = new Map<string, string>();
  /** The latest line that was shown, if it has a note below it. */
  let noted: string | undefined;

  for (const { id, role, help, isDeleted } of lines) {
    if (isDeleted) continue;
    let text = help;
    if (role === 'ai' && noted !== undefined) {
      text = below.get(noted) ?? help;
      below.delete(noted);
    }
    if (text !== null) below.set(id, text);
    noted = text === null ? undefined : id;
  }
  return below;
}
