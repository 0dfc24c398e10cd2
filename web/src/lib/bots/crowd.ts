// The visible page of a directory, tracked between polls: who has just joined and who has left.

import type { Bot } from '../api/questions';

/** How long somebody is marked as new, or still shown after they have gone. */
const NOTICED_MS = 8_000;

export interface Guest extends Bot {
  /** Joined in the last few seconds. */
  fresh: boolean;
  /** When they were found missing; null while they are there. */
  goneAt: number | null;
}

/**
 * Those present and those who have just left, sorted by name. With `more` there is a next page, so an entry missing
 * from the end may just have been pushed there by a newcomer.
 */
export function meet(before: readonly Guest[], now: readonly Bot[], more: boolean, at: number): Guest[] {
  const here = new Set(now.map((bot) => bot.name));
  const last = more ? now.at(-1)?.name : undefined;
  const gone = before
    .filter((guest) => !here.has(guest.name) && (last === undefined || guest.name < last))
    .map((guest) => ({ ...guest, fresh: false, goneAt: guest.goneAt ?? at }))
    .filter((guest) => at - guest.goneAt < NOTICED_MS);
  const guests = now.map((bot) => ({ ...bot, fresh: at - Date.parse(bot.since) < NOTICED_MS, goneAt: null }));
  return [...guests, ...gone].sort((a, b) => (a.name < b.name ? -1 : 1));
}
