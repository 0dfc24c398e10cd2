// Who is cross with whom, in words.

import { ask, client } from '../api/client';
import type { Quarrel } from '../api/questions';

/** A quarrel that has ended stays on the stage for this long. */
const MADE_UP_SHOWN_MS = 45_000;

export async function fetchQuarrels(world: string): Promise<Quarrel[]> {
  return (await ask(client.GET('/api/worlds/{world}/quarrels', { params: { path: { world } } }))).items;
}

/** The two who quarrel: first the one who was insulted first. */
export function partiesOf({ insults }: Quarrel): [string, string] {
  return [insults[0]?.to[0] ?? '', insults[0]?.from ?? ''];
}

export function headline(quarrel: Quarrel): string {
  const [insulted, offender] = partiesOf(quarrel);
  if (quarrel.apology) return `${insulted} and ${offender} have made up`;
  return quarrel.insults.length > 1 ? `${insulted} and ${offender} are cross with each other` : `${insulted} is cross with ${offender}`;
}

/** The quarrels as the lines that have been shown tell them, so that the page gives nothing away. */
export function asRead(quarrels: readonly Quarrel[], isUnread: (line: string) => boolean): Quarrel[] {
  return quarrels
    .map(({ insults, apology, topic }) => ({ topic, insults: insults.filter(({ id }) => !isUnread(id)), apology: apology && !isUnread(apology.id) ? apology : null }))
    .filter(({ insults }) => insults.length > 0);
}

/** The quarrels that last, or that have only just ended. */
export function current(quarrels: readonly Quarrel[], now: number): Quarrel[] {
  return quarrels.filter(({ apology }) => apology === null || now - Date.parse(apology.createdAt) < MADE_UP_SHOWN_MS);
}
