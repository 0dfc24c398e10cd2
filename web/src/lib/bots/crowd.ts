// The part of a directory that is on the page, from one look to the next: who has just come, who has gone.

import type { Bot } from '../api/questions';

/** How long somebody is marked as new, or still shown after they have gone. */
const NOTICED_MS = 8_000;

export interface Guest extends Bot {
  /** Came within the last seconds. */
  fresh: boolean;
  /** When they were found missing; null while they are there. */
  goneAt: number | null;
}

/**
 * Those who are there now, and those who have just gone, by name. `more`: others follow on the next page, so
 * whoever stood at the end may only have been moved there by a newcomer.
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
