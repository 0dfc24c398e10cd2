// The characters that a person can bring into a room in a world.

import { ask, client, type World } from '../api/client';
import { noteAlike } from '../companions/marks.svelte';
import { hasChat, hasCompanions } from '../front';
import { fetchGallery } from './gallery.svelte';
import type { Likeness } from './rooms';

export interface Candidate extends Likeness {
  /** How they are identified to the server: a slug or an id. */
  key: string;
}

export async function fetchCandidates(world: World): Promise<Candidate[]> {
  if (hasCompanions(world)) {
    const { companions } = await ask(client.GET('/api/chatroom/moods', { params: { query: { world: world.name } } }));
    noteAlike(companions);
    return companions.map(({ creatureId, character, name }) => ({ key: creatureId, name, role: 'ai', character, companion: creatureId }));
  }
  if (hasChat(world)) {
    const all = await fetchGallery();
    return all.filter((one) => one.world === world.name).map(({ id, slug, name }) => ({ key: id, name, role: 'ai', character: slug }));
  }
  const { items } = await ask(client.GET('/api/worlds/{world}/characters', { params: { path: { world: world.name } } }));
  return items.map(({ slug, name }) => ({ key: slug, name, role: 'ai', character: slug }));
}

export const isSame = (a: Likeness, b: Likeness): boolean => (a.companion ?? a.character) === (b.companion ?? b.character);
