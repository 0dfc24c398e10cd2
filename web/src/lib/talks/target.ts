// Whom the user wants to talk with. It has its own URL, where they can sign in first.

import { to, withQuery } from '../route';

/** `through` is the order of the last line that the user has read, and `scene` the id of the last move read at the place. */
export type JoinTarget = { conversation: string; through?: number } | { world: string; place: string; scene?: string };
/** `with` is the slug of a character. */
export type Target = JoinTarget | { world: string; with: string };

/** The URL of the last button pressed. A URL alone must not start a talk, since anybody can send a link. */
let pressed: string | null = null;

/** `world` says where a conversation is, and so whether a guest may join it. */
export function pathOf(target: Target, world: string): string {
  const query = 'conversation' in target ? { conversation: target.conversation, through: String(target.through ?? '') } : target;
  return withQuery(to.talks(), { world, ...query });
}

export function targetOf(query: URLSearchParams): Target | null {
  const [conversation, world, place, scene, slug] = ['conversation', 'world', 'place', 'scene', 'with'].map((key) => query.get(key));
  const through = Number(query.get('through'));
  if (conversation) return Number.isInteger(through) && through > 0 ? { conversation, through } : { conversation };
  if (world && place) return scene ? { world, place, scene } : { world, place };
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
