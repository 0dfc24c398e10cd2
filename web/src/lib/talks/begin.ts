// Joining in where characters talk. It goes by an address of its own, where somebody can sign in first.

import { to } from '../route';

export type JoinTarget = { conversation: string } | { world: string; place: string };

/** The address of the last "Join in" that was pressed. An address alone makes no room: anybody can send one. */
let pressed: string | null = null;

export const joinPath = (target: JoinTarget): string => `${to.rooms()}?${new URLSearchParams(target)}`;

export function joinTargetOf(query: URLSearchParams): JoinTarget | null {
  const [conversation, world, place] = ['conversation', 'world', 'place'].map((key) => query.get(key));
  if (conversation) return { conversation };
  return world && place ? { world, place } : null;
}

export function press(target: JoinTarget): void {
  pressed = joinPath(target);
}

/** Whether somebody asked on this page to join in there; true once for each press. */
export function takePress(target: JoinTarget): boolean {
  const wasPressed = pressed === joinPath(target);
  pressed = null;
  return wasPressed;
}
