// What a player has found out in a mystery.

import { ask, client, type World } from '../api/client';
import type { components } from '../api/schema';
import { me } from '../me.svelte';
import { to } from '../route';
import { rooms } from '../talks/rooms';

export type Case = components['schemas']['CaseShape'];
export type Note = Case['facts'][number];
export type Verdict = NonNullable<Case['verdict']>;

const inWorld = ({ name }: World) => ({ params: { path: { world: name } } });

/** `talk` is the id of the talk that the topics are for. */
export function readCase(world: World, talk: string | null = null): Promise<Case> {
  if (me.account === null) return Promise.resolve({ facts: [], verdict: null, topics: [], accusing: null });
  return ask(client.GET('/me/cases/{world}', { params: { path: { world: world.name }, query: talk ? { talk } : {} } }));
}

/** How many more notes an accusation needs. */
export const lackingNotes = (world: World, found: Case | null): number => Math.max(0, (world.mystery?.facts_min ?? 0) - (found?.facts.length ?? 0));

export const accuse = (world: World, character: string, evidence: string[]): Promise<Case> =>
  ask(client.POST('/me/cases/{world}/accusation', { ...inWorld(world), body: { character, evidence } }));

const ownRooms = async (world: World) => (await rooms.list()).filter((room) => room.world === world.name && room.is_owner);

/** The URL of the player's room with all these suspects, which is created if needed. */
export async function gather(world: World, suspects: string[]): Promise<string> {
  if (me.account === null && world.guests) await me.beGuest();
  const known = (await ownRooms(world)).find(({ members }) => members.length > suspects.length);
  return to.room((known ?? (await rooms.create({ world: world.name, characters: suspects, title: 'All the suspects' }))).id);
}
