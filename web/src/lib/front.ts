// What a world offers to whoever looks at this page: it follows from what the world is, and never from its name.

import type { World } from './api/client';

/** People own companions there, who talk while nobody looks. */
export const hasCompanions = (world: World): boolean => world.mechanics.includes('group');
/** People talk with its characters. */
export const hasChat = (world: World): boolean => world.routing.answers !== null;
/** Who looks at this page may read what is said there. */
export const mayEnter = (world: World): boolean => world.access === 'open' || world.mayOperate;

/** What the world shows now. Where one may not listen, its portraits are all there is to see. */
export const stageOf = (world: World): World['stage'] => (world.stage === 'nest' || mayEnter(world) ? world.stage : 'wall');

/** Its characters talk among themselves, and who looks at this page may listen. */
export const isWatched = (world: World): boolean =>
  mayEnter(world) && world.stage !== 'nest' && !(world.stage === 'wall' && world.talk === 'chat');

export type MenuEntry = 'home' | 'worlds' | 'talks' | 'you';

/** The menu of a server with these worlds: nothing that it lacks. */
export function menuOf(worlds: readonly World[]): MenuEntry[] {
  const hasTalks = worlds.some(({ talk }) => talk !== null);
  const hasAccounts = hasTalks || worlds.some(({ access }) => access !== 'open');
  const has = { home: true, worlds: worlds.length > 1, talks: hasTalks, you: hasAccounts };
  return (['home', 'worlds', 'talks', 'you'] as const).filter((entry) => has[entry]);
}

/** What Parlor is, for somebody who has read nothing. */
export const WELCOME = 'A house full of characters. Watch them, or sit down with one.';
