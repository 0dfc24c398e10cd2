// What somebody comes back to: their last talk, and what happened while they were away.

import { ask, client, type World } from '../api/client';
import { names, plural } from '../format';
import { hasCompanions, hasTalks } from '../front';
import { to } from '../route';
import { listedSession } from './list.svelte';
import { sessions } from './sessions';
import { ORDER_MAX } from './talk.svelte';

export interface News {
  key: string;
  path: string;
  /** What happened, as a sentence. */
  text: string;
  /** What it was about, or what was said. */
  detail: string;
  at: string;
}

const NEWS_MAX = 4;

/** Newest first. Anything that can't be fetched is skipped; it isn't lost. */
export async function fetchNews(worlds: readonly World[]): Promise<News[]> {
  // If the nest is the only world, it is the home page and shows its own news.
  const nests = worlds.length > 1 ? worlds.filter(hasCompanions) : [];
  const asked = [...(worlds.some(hasTalks) ? [fetchCheckIns()] : []), ...nests.map(fetchCompanions)];
  const news = (await Promise.allSettled(asked)).flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
  return news.sort((a, b) => Date.parse(b.at) - Date.parse(a.at)).slice(0, NEWS_MAX);
}

/** Characters who wrote first, and have no answer yet. */
async function fetchCheckIns(): Promise<News[]> {
  const { items } = await ask(client.GET('/me/check-ins'));
  const written = items.slice(0, NEWS_MAX).map(async ({ character_id }): Promise<News[]> => {
    const session = (await sessions.page(null, character_id)).items.find(({ lines }) => lines > 0);
    if (!session) return [];
    const lines = await sessions.linesBefore(session.id, ORDER_MAX, 2);
    const last = lines.at(-1);
    if (!last || last.deleted || lines.some(({ role }) => role !== 'ai')) return [];
    const { path, name } = listedSession(session);
    return [{ key: last.id, path, text: `${name} wrote to you`, detail: last.content, at: last.timestamp }];
  });
  return (await Promise.all(written)).flat();
}

async function fetchCompanions({ name: world }: World): Promise<News[]> {
  const [talks, runaways] = await Promise.all([
    ask(client.GET('/api/chatroom/conversations', { params: { query: { world, limit: NEWS_MAX } } })),
    ask(client.GET('/api/chatroom/runaways', { params: { query: { world } } })),
  ]);
  const path = to.world(world);
  const unheard = talks.items
    .filter(({ readAt }) => !readAt)
    .map(({ id, participants, conflict, topic, createdAt }) => ({
      key: id,
      path: `${path}?${new URLSearchParams({ talk: id })}`,
      text: `${names(participants.map(({ name }) => name))} ${conflict ? 'fell out' : 'got on'}`,
      detail: `About ${topic}`,
      at: createdAt,
    }));
  const gone = runaways.items.map(({ creatureId, name, price, ranAt }) => ({
    key: creatureId,
    path: `${path}?show=companions`,
    text: `${name} ran away`,
    detail: `Call them back for ${plural(price, 'coin')}`,
    at: ranAt,
  }));
  return [...unheard, ...gone];
}
