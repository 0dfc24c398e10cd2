// What a world offers the current visitor. This depends on its features, never on its name.

import type { World } from './api/client';

/** People own companions there, who talk while nobody is watching. */
export const hasCompanions = (world: World): boolean => world.mechanics.includes('group');
/** People can talk with its characters. */
export const hasTalks = (world: World): boolean => world.talk !== null;
/** It is made for chat: its characters are in the gallery, and people may add their own. */
export const hasChat = (world: World): boolean => world.routing.answers !== null;
/** The visitor may read what is said there. */
export const mayEnter = (world: World): boolean => world.access === 'open' || world.mayOperate;

/** Its stage shows each person their own nest or case. */
const isPersonal = (world: World): boolean => world.stage === 'nest' || world.stage === 'case';

/** What the world shows now. A visitor who may not listen sees only its portraits. */
export const stageOf = (world: World): World['stage'] => (isPersonal(world) || mayEnter(world) ? world.stage : 'wall');

/** Its characters talk among themselves, and the visitor may listen. */
export const isWatched = (world: World): boolean =>
  mayEnter(world) && !isPersonal(world) && !(world.stage === 'wall' && world.talk === 'chat');

const MENU = ['home', 'cards', 'talks', 'you', 'server'] as const;
export type MenuEntry = (typeof MENU)[number];

/**
 * The menu for a server with these worlds, without entries for features that it lacks. Somebody who is signed in may
 * have talks and characters in worlds that are closed.
 */
export function menuOf(worlds: readonly World[], isSignedIn = false): MenuEntry[] {
  const talks = isSignedIn || worlds.some(hasTalks);
  const hasAccounts = talks || worlds.some(({ access }) => access !== 'open');
  const server = worlds.some(({ mayOperateServer }) => mayOperateServer);
  const has = { home: true, cards: talks || server, talks, you: hasAccounts, server };
  return MENU.filter((entry) => has[entry]);
}

/** What Parlor is, for a first-time visitor. */
export const WELCOME = 'A house full of characters.';
