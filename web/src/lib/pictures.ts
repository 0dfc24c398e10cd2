// Pictures from characters' cards. A view that knows its cast provides them, and any face below it
// looks them up by name.

import { getContext, setContext } from 'svelte';
import type { Character } from './api/client';

const KEY = Symbol('pictures');

/** The URL of a character's picture: null if there is none, undefined until that is known. */
export type Pictures = (name: string) => string | null | undefined;

/** Stands for a portrait that is drawn from the name. Only bots get one, because nobody has imagined their looks. */
export const DRAWN = '';

export const offerPictures = (pictures: Pictures): Pictures => setContext(KEY, pictures);

export const offeredPictures = (): Pictures => getContext<Pictures | undefined>(KEY) ?? (() => null);

/** The pictures of a cast, by name. */
export const picturesOf = (world: string, cast: readonly Character[]): ReadonlyMap<string, string> =>
  new Map(
    cast
      .filter((character) => character.picture)
      .map(({ name, slug }) => [
        name,
        `/api/worlds/${encodeURIComponent(world)}/characters/${encodeURIComponent(slug)}/thumbnail`,
      ]),
  );
