// Starts a talk from anywhere on the page.

import { ask, client, Refusal, type World } from '../api/client';
import { hasCompanions } from '../front';
import { me } from '../me.svelte';
import { to } from '../route';
import { router } from '../router.svelte';
import { Acquaintance } from './acquaintance.svelte';
import { type ListedTalk, listedRoom, listedSession } from './list.svelte';
import { type Room, rooms } from './rooms';
import { sessions } from './sessions';
import { pathOf, press, type Target } from './target';

/**
 * Resumes the last talk with this character, or begins one. It never fails: a user who must sign in first, or is refused,
 * lands on a page that says so and offers the next step.
 */
export async function talkWith(world: World, slug: string): Promise<void> {
  const target = { world: world.name, with: slug };
  const from = location.href;
  const path = await enter(world, target).catch(() => null);
  if (location.href !== from) return;
  if (path === null) press(target);
  router.go(path ?? pathOf(target, world.name));
}

/** The URL of the talk, which is created if needed. A stranger becomes a guest if the world allows guests. */
export async function enter(world: World | null, target: Target): Promise<string> {
  if (!me.ready) await me.load();
  if (me.account === null) {
    if (!world?.guests) throw new Refusal('sign_in_required', 401, 'Sign in first.');
    await me.beGuest();
  }
  if (!('with' in target)) return to.room((await rooms.create({ ...target, welcome: true })).id);
  if (world === null) throw new Refusal('unknown_world', 404, 'There is no such world here.');
  const tables = world.rooms ? await tablesForTwo(world, target.with) : [];
  // Chats are only with characters of the cast, so a person's own companion needs a room.
  if (hasCompanions(world)) return latestOf(tables) ?? to.room((await rooms.create({ world: world.name, characters: [target.with], welcome: true })).id);
  const id = await idOf(world, target.with);
  const chats = (await sessions.page(null, id)).items.map(listedSession);
  return latestOf([...chats, ...tables]) ?? to.chatWith(id);
}

/** The URL of the person's latest own talk in which this is the only character, or else of a new one. */
export async function latestTalkWith(id: string): Promise<string> {
  const [chats, tables] = await Promise.all([sessions.page(null, id), rooms.list()]);
  const isTheirs = ({ is_owner, members }: Room): boolean => is_owner && members.flatMap(({ character_id }) => character_id ?? []).join() === id;
  return latestOf([...chats.items.map(listedSession), ...tables.filter(isTheirs).map(listedRoom)]) ?? to.chatWith(id);
}

const latestOf = (talks: readonly ListedTalk[]): string | undefined => talks.toSorted((a, b) => Date.parse(b.at) - Date.parse(a.at))[0]?.path;

async function idOf(world: World, slug: string): Promise<string> {
  const { id } = await ask(client.GET('/api/worlds/{world}/characters/{slug}/profile', { params: { path: { world: world.name, slug } } }));
  return id ?? (await new Acquaintance(slug, { world: world.name }).read()).character_id;
}

/** The person's own rooms with this character alone. */
async function tablesForTwo(world: World, slug: string): Promise<ListedTalk[]> {
  const isForTwo = ({ world: of, members, you, is_owner }: Room): boolean =>
    of === world.name && is_owner && members.length === 2 && members.some(({ seat, character }) => seat !== you && character === slug);
  return (await rooms.list()).filter(isForTwo).map(listedRoom);
}
