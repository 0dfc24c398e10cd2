// Starts a talk from anywhere on the page.

import { ask, client, Refusal, type World } from '../api/client';
import { hasCompanions } from '../front';
import { me } from '../me.svelte';
import { to } from '../route';
import { router } from '../router.svelte';
import { Acquaintance } from './acquaintance.svelte';
import { listed } from './list.svelte';
import { rooms } from './rooms';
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

  const latest = await rooms.latestWith({ world: world.name, character: target.with }, ({ chat, members }) => chat === true || (world.rooms && members.length === 2));
  if (latest) return listed(latest).path;
  // Chats are only with characters of the cast, so a person's own companion needs a room.
  if (hasCompanions(world)) return to.room((await rooms.create({ world: world.name, characters: [target.with], welcome: true })).id);
  return to.chatWith(await idOf(world, target.with));
}

/** The URL of the person's latest own talk in which this is the only character, or else of a new one. */
export async function latestTalkWith(id: string): Promise<string> {
  const latest = await rooms.latestWith({ character: id }, ({ members }) => members.filter(({ role }) => role === 'ai').length === 1);
  return latest ? listed(latest).path : to.chatWith(id);
}

async function idOf(world: World, slug: string): Promise<string> {
  const { id } = await ask(client.GET('/api/worlds/{world}/characters/{slug}/profile', { params: { path: { world: world.name, slug } } }));
  return id ?? (await new Acquaintance(slug, { world: world.name }).read()).character_id;
}
