// A signed-in person's requests about rooms.

import { ask, client } from '../api/client';
import type { components } from '../api/schema';
import type { DetailChanges } from './details';

type Schemas = components['schemas'];
export type Room = Schemas['RoomShape'];
export type Member = Schemas['RoomMemberShape'];
export type RoomLine = Schemas['RoomLineShape'];
/** What somebody's face is drawn from. `companion` is the id of a person's own copy of a character. */
export type Likeness = { name: string; role: string; character?: string | null; character_id?: string; companion?: string | null; thumbnail?: string | null };

const inRoom = (id: string) => ({ params: { path: { id } } });
const atSeat = (id: string, seat: number) => ({ params: { path: { id, seat } } });

/** The paths of the links that were made on this page, by room: the server returns each only once. */
export const invitationLinks = new Map<string, string>();

/** The links for which the owner has said whether to share the story so far. */
export const settledLinks = new Set<string>();

/** Ids of chats that became rooms on this page, until those are opened. */
export const newRooms = new Set<string>();

export function keepLink(room: Room): Room {
  if (room.link) invitationLinks.set(room.id, room.link);
  return room;
}

export const rooms = {
  list: async () => (await ask(client.GET('/me/rooms'))).items,
  create: async (body: Schemas['RoomRequest']) => keepLink(await ask(client.POST('/me/rooms', { body }))),
  preview: (invite: string) => ask(client.POST('/api/invitations/preview', { body: { invite } })),
  join: (invite: string) => ask(client.POST('/me/rooms/join', { body: { invite } })),
  get: (id: string) => ask(client.GET('/me/rooms/{id}', inRoom(id))),
  change: (id: string, body: DetailChanges) => ask(client.PATCH('/me/rooms/{id}', { ...inRoom(id), body })),
  delete: (id: string) => ask(client.DELETE('/me/rooms/{id}', inRoom(id))),
  /** The latest lines that the person heard before this order, oldest first. */
  linesBefore: async (id: string, before: number, limit: number) =>
    (await ask(client.GET('/me/rooms/{id}/messages', { params: { path: { id }, query: { before, limit } } }))).items,
  edit: (id: string, line: string, content: string) =>
    ask(client.PATCH('/me/rooms/{id}/messages/{line}', { params: { path: { id, line }, query: { keep_branches: true } }, body: { content } })),
  restore: (id: string, line: string) =>
    ask(client.PATCH('/me/rooms/{id}/messages/{line}', { params: { path: { id, line } }, body: { restore: true } })),
  shareLine: (id: string, line: string) =>
    ask(client.PATCH('/me/rooms/{id}/messages/{line}', { params: { path: { id, line } }, body: { share: true } })),
  dismissAlarm: (id: string) => ask(client.POST('/me/rooms/{id}/false-alarm', inRoom(id))),
  gossip: async (id: string) => (await ask(client.GET('/me/rooms/{id}/gossip', inRoom(id)))).items,
  renewInvitation: async (id: string) => keepLink(await ask(client.POST('/me/rooms/{id}/invite', inRoom(id)))),
  revokeInvitation: async (id: string) => {
    await ask(client.DELETE('/me/rooms/{id}/invite', inRoom(id)));
    invitationLinks.delete(id);
  },
  addCharacter: (id: string, character: string) => ask(client.POST('/me/rooms/{id}/characters', { ...inRoom(id), body: { character } })),
  removeMember: (id: string, seat: number) => ask(client.DELETE('/me/rooms/{id}/members/{seat}', atSeat(id, seat))),
};
