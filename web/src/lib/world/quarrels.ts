// Who is cross with whom, in words.

import { ask, client } from '../api/client';
import type { Quarrel } from '../api/questions';

/** A quarrel that has ended stays on the stage for this long. */
const MADE_UP_SHOWN_MS = 45_000;

export async function fetchQuarrels(world: string): Promise<Quarrel[]> {
  return (await ask(client.GET('/api/worlds/{world}/quarrels', { params: { path: { world } } }))).items;
}

/** The two who quarrel: first the one who was wronged first. */
export function partiesOf({ insults: [line], holders: [holder = ''] }: Quarrel): [string, string] {
  return [holder, (line?.from === holder ? line.to[0] : line?.from) ?? ''];
}

export function headline(quarrel: Quarrel): string {
  const [wronged, offender] = partiesOf(quarrel);
  if (quarrel.apology) return `${wronged} and ${offender} have made up`;
  return quarrel.insults.length > 1 ? `${wronged} and ${offender} are cross with each other` : `${wronged} is cross with ${offender}`;
}

/** The quarrels as the lines that have been shown tell them, so that the page gives nothing away. */
export function asRead(quarrels: readonly Quarrel[], isUnread: (line: string) => boolean): Quarrel[] {
  return quarrels
    .map(({ insults, holders, apology, topic }) => {
      const isShown = insults.map(({ id }) => !isUnread(id));
      return {
        topic,
        insults: insults.filter((_, at) => isShown[at]),
        holders: holders.filter((_, at) => isShown[at]),
        apology: apology && !isUnread(apology.id) ? apology : null,
      };
    })
    .filter(({ insults }) => insults.length > 0);
}

/** The quarrels that last, or that have only just ended. */
export function current(quarrels: readonly Quarrel[], now: number): Quarrel[] {
  return quarrels.filter(({ apology }) => apology === null || now - Date.parse(apology.createdAt) < MADE_UP_SHOWN_MS);
}
