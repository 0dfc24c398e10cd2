// What a player has found out in a mystery.

import { ask, client, type World } from '../api/client';
import type { components } from '../api/schema';
import { me } from '../me.svelte';
import { to } from '../route';
import { rooms } from '../talks/rooms';
import { sessions } from '../talks/sessions';

export type Case = components['schemas']['CaseShape'];
export type Note = Case['facts'][number];
export type Verdict = NonNullable<Case['verdict']>;

const inWorld = ({ name }: World) => ({ params: { path: { world: name } } });

export const readCase = (world: World): Promise<Case> =>
  me.account === null ? Promise.resolve({ facts: [], verdict: null }) : ask(client.GET('/me/cases/{world}', inWorld(world)));

export const accuse = (world: World, character: string): Promise<Case> =>
  ask(client.POST('/me/cases/{world}/accusation', { ...inWorld(world), body: { character } }));

const ownRooms = async (world: World) => (await rooms.list()).filter((room) => room.world === world.name && room.is_owner);

/** The URL of the player's room with all these suspects, which is created if needed. */
export async function gather(world: World, suspects: string[]): Promise<string> {
  if (me.account === null && world.guests) await me.beGuest();
  const known = (await ownRooms(world)).find(({ members }) => members.length > suspects.length);
  return to.room((known ?? (await rooms.create({ world: world.name, characters: suspects, title: 'All the suspects' }))).id);
}

/**
 * Resets a case by deleting the player's talks in its world, since the case consists of what was
 * said in them.
 */
export async function startOver(world: World): Promise<void> {
  for (const { id } of await ownRooms(world)) await rooms.delete(id);
  let cursor: string | null = null;
  do {
    const page = await sessions.page(cursor);
    for (const { id } of page.items.filter((session) => session.world === world.name)) await sessions.delete(id);
    cursor = page.next;
  } while (cursor !== null);
}
