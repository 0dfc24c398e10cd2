// Requests about one world.

import { ask, client, type Conversation, type Message } from '../api/client';
import type { Move } from '../live/happening';

/** The most lines of a conversation that are fetched to replay it or catch up with it. */
const LINES_MAX = 200;

/** A feed doesn't count as a talk, because it never ends and has no participants at a table. */
export const isTalk = (kind: Conversation['kind']): boolean => kind !== 'feed';

/** The latest lines of conversations, oldest first. */
export async function fetchLatest(world: string, limit: number): Promise<Message[]> {
  const { items } = await ask(client.GET('/api/worlds/{world}/messages', { params: { path: { world }, query: { limit } } }));
  return items.filter(({ conversationKind }) => isTalk(conversationKind)).reverse();
}

export async function fetchConversations(world: string, status: Conversation['status'], limit: number): Promise<Conversation[]> {
  const { items } = await ask(client.GET('/api/worlds/{world}/conversations', { params: { path: { world }, query: { status, limit } } }));
  return items.filter(({ kind }) => isTalk(kind));
}

export const fetchConversation = (id: string): Promise<Conversation> =>
  ask(client.GET('/api/conversations/{id}', { params: { path: { id } } }));

export const fetchLines = async (id: string): Promise<Message[]> =>
  (await ask(client.GET('/api/conversations/{id}/messages', { params: { path: { id }, query: { limit: LINES_MAX } } }))).items;

/** The latest moves at which something happened, newest first. */
export const fetchScenes = async (world: string, limit: number): Promise<Move[]> =>
  (await ask(client.GET('/api/worlds/{world}/moves', { params: { path: { world }, query: { limit } } }))).items;

/** One page of the scenes of all runs, newest first. */
export const fetchPastScenes = (world: string, limit: number, cursor: string | null): Promise<{ items: Move[]; nextCursor: string | null }> =>
  ask(client.GET('/api/worlds/{world}/moves', { params: { path: { world }, query: { limit, runs: 'all', ...(cursor === null ? {} : { cursor }) } } }));

/**
 * Tells the world that somebody is watching. The world either begins a conversation or names one to
 * replay.
 */
export const look = (world: string): Promise<{ began?: string | null; replay?: string | null }> =>
  ask(client.POST('/api/worlds/{world}/look', { params: { path: { world } } }));
