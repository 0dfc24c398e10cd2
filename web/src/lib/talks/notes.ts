// Where the notes with help stand in a talk.

import type { TalkLine } from './lines';

type NotedLine = Pick<TalkLine, 'id' | 'role' | 'help' | 'isDeleted'>;

export interface HelpNoteSpan {
  text: string;
  /** The id of the line that raised the alarm. */
  since: string;
  /** The id of the last line that belongs to it. */
  through: string;
}

export interface HelpNotes {
  /** The help that goes with the person's latest line. It is pinned outside the lines, so that it can't scroll away. */
  pinned: HelpNoteSpan | null;
  /** Earlier help, by the id of the line that it stands below, in the order of the lines. */
  below: Map<string, string>;
}

/**
 * In an emergency, each of the person's lines comes with the same help, which is shown once. Help stands below the
 * answers to its line.
 */
export function helpNotes<Line extends NotedLine>(lines: readonly Line[], isOwn: (line: Line) => boolean): HelpNotes {
  const below = new Map<string, string>();
  let current: HelpNoteSpan | null = null;
  let previous: string | undefined;

  for (const line of lines.filter(({ isDeleted }) => !isDeleted)) {
    const { id, role, help } = line;
    if (current !== null && isOwn(line) && help !== current.text) {
      below.set(current.through, current.text);
      current = null;
    }

    if (current === null) current = help === null ? null : { text: help, since: id, through: id };
    else if (isOwn(line) || (role === 'ai' && previous === current.through)) current.through = id;
    previous = id;
  }
  return { pinned: current, below };
}
