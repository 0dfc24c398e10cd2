// What a person has written in a room and the server does not have yet. It stays in this tab when the page is loaded
// again; ids make it harmless to say a line twice.

import { TRAY_KEY } from '../chat/tray';

export interface UnsentLine {
  id: string;
  content: string;
  /** The seats of those who alone are to hear it. */
  whisper?: readonly number[];
}

export interface Unsent {
  draft: string;
  /** To whom the draft is to be whispered; null where it is for the whole table. */
  whisper: readonly number[] | null;
  lines: readonly UnsentLine[];
}

const NOTHING: Unsent = { draft: '', whisper: null, lines: [] };
const keyOf = (account: string, room: string): string => `${TRAY_KEY}.${account}.${room}`;

export function loadUnsent(account: string, room: string): Unsent {
  try {
    return (JSON.parse(sessionStorage.getItem(keyOf(account, room)) ?? 'null') as Unsent | null) ?? NOTHING;
  } catch {
    return NOTHING;
  }
}

export function saveUnsent(account: string, room: string, unsent: Unsent): void {
  const isEmpty = unsent.draft === '' && unsent.whisper === null && unsent.lines.length === 0;
  try {
    if (isEmpty) sessionStorage.removeItem(keyOf(account, room));
    else sessionStorage.setItem(keyOf(account, room), JSON.stringify(unsent));
  } catch {
    // A browser that keeps nothing, or has no room: it waits as long as the page is open.
  }
}
