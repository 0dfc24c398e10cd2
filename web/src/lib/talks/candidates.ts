// The characters that a person can bring into a room in a world.

import { ask, client, type World } from '../api/client';
import type { CharacterSummary } from '../characters/search.svelte';
import { noteAlike } from '../companions/marks.svelte';
import { hasCompanions } from '../front';
import type { Likeness } from './rooms';

export interface Candidate extends Likeness {
  /** How they are identified to the server: a slug or an id. */
  key: string;
}

export const candidateOf = ({ id, label, thumbnail }: CharacterSummary): Candidate => ({ key: id, name: label, role: 'ai', character_id: id, thumbnail });

/** All candidates of a world that is not made for chat. */
export async function fetchCandidates(world: World): Promise<Candidate[]> {
  if (hasCompanions(world)) {
    const { companions } = await ask(client.GET('/api/chatroom/moods', { params: { query: { world: world.name } } }));
    noteAlike(companions);
    return companions.map(({ creatureId, character, name }) => ({ key: creatureId, name, role: 'ai', character, companion: creatureId }));
  }
  const { items } = await ask(client.GET('/api/worlds/{world}/characters', { params: { path: { world: world.name } } }));
  return items.map(({ slug, name }) => ({ key: slug, name, role: 'ai', character: slug }));
}

export const isSame = (a: Likeness, b: Likeness): boolean =>
  a.character_id && b.character_id ? a.character_id === b.character_id : (a.companion ?? a.character) === (b.companion ?? b.character);
