// Where to get help in an emergency, on request.

import { ask, client } from '../api/client';

/** The help of a world, in the language of the talk with this id, or else in that of the browser. */
export function crisisHelp(world: string, talk: string | null): Promise<{ language: string; help: string }> {
  return ask(client.GET('/api/worlds/{world}/help', { params: { path: { world }, query: talk === null ? {} : { talk } } }));
}
