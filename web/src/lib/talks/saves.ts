// A player's saves in a world.

import { ask, client } from '../api/client';
import type { components } from '../api/schema';
import { talkList } from './list.svelte';

export type Save = components['schemas']['SaveShape'];

/** The save that the page writes. Others come from a game's own program, or from playing as a guest before signing in. */
export const OWN_SAVE = 'notebook';

const inWorld = (world: string) => ({ params: { path: { world } } });
const atSave = (world: string, name: string) => ({ params: { path: { world, name } } });

/** Newest first. */
export const listSaves = async (world: string): Promise<Save[]> => (await ask(client.GET('/me/playthroughs/{world}', inWorld(world)))).saves;

export async function writeSave(world: string): Promise<void> {
  await ask(client.PUT('/me/playthroughs/{world}/saves/{name}', { ...atSave(world, OWN_SAVE), body: {} }));
}

export async function loadSave(world: string, name: string): Promise<void> {
  await ask(client.POST('/me/playthroughs/{world}/saves/{name}/load', atSave(world, name)));
  await talkList().load();
}

export async function startOver(world: string): Promise<void> {
  await ask(client.DELETE('/me/playthroughs/{world}', inWorld(world)));
  await talkList().load();
}
