// On what a world opens: it follows from what the world is, and never from its name.

import type { World } from './api/client';
import { to } from './route';

/** People own companions there, who talk while nobody looks. */
export const hasCompanions = (world: World): boolean => world.mechanics.includes('group');
/** People talk with its characters. */
export const hasChat = (world: World): boolean => world.routing.answers !== null;
/** Everybody may look on. */
const isOpen = (world: World): boolean => world.access === 'open';
/** Who looks at this page may look on. */
export const mayEnter = (world: World): boolean => isOpen(world) || world.mayOperate;

/** Where a world opens. */
export function frontOf(world: World): string {
  if (hasCompanions(world)) return to.chatroom(world.name);
  if (hasChat(world)) return to.chat();
  if (mayEnter(world) && world.mechanics.includes('travel')) return to.map(world.name);
  return to.house(world.name);
}

/** The world that is shown where none is named: one that needs no account, if there is one. */
export const firstOf = (worlds: readonly World[]): World | null => worlds.find(isOpen) ?? worlds[0] ?? null;
