// Whom somebody wants to talk with. That has an address of its own, where they can sign in first.

import { to, withQuery } from '../route';

export type JoinTarget = { conversation: string } | { world: string; place: string };
/** `with` is the slug of a character. */
export type Target = JoinTarget | { world: string; with: string };

/** The address of the last button that was pressed. An address alone begins nothing: anybody can send one. */
let pressed: string | null = null;

/** `world` tells where a conversation is, and so whether a guest may join it. */
export const pathOf = (target: Target, world: string): string => withQuery(to.talks(), { world, ...target });

export function targetOf(query: URLSearchParams): Target | null {
  const [conversation, world, place, slug] = ['conversation', 'world', 'place', 'with'].map((key) => query.get(key));
  if (conversation) return { conversation };
  if (world && place) return { world, place };
  return world && slug ? { world, with: slug } : null;
}

export function press(target: Target): void {
  pressed = pathOf(target, '');
}

/** Whether somebody asked for it on this page; true once for each press. */
export function takePress(target: Target): boolean {
  const wasPressed = pressed === pathOf(target, '');
  pressed = null;
  return wasPressed;
}
