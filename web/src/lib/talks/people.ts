// Everybody that a user can meet on this server: the casts of all worlds, and the characters that people made.

import type { World } from '../api/client';
import { casts } from '../casts.svelte';
import type { CharacterSummary } from '../characters/search.svelte';
import { hasChat } from '../front';
import { me } from '../me.svelte';
import { to } from '../route';
import { worlds } from '../worlds.svelte';
import { talkList } from './list.svelte';
import { matches } from './search';
import { pathOf, type Target } from './target';

export interface Person {
  key: string;
  world: World;
  name: string;
  about: string;
  likes: readonly string[];
  /** The address of their picture; null where they have none. */
  picture: string | null;
  isOwn: boolean;
  /** Their page; null for those whom not everybody may see. */
  page: string | null;
  /** Where to talk with them, and what must be started first; null if that isn't possible. */
  talk: { path: string; target: Target | null; goesOn: boolean } | null;
}

/** The characters of one world that match the words. `found` is the server's answer for the worlds that are made for chat. */
export function peopleIn(world: World, query: string, found: readonly CharacterSummary[]): Person[] {
  if (!hasChat(world) || me.account === null) return peopleFor(query, castOf(world));
  return found.filter((one) => (worlds.named(one.world) ?? worlds.builtIn)?.name === world.name).map((one) => ofSummary(world, one));
}

function castOf(world: World): Person[] {
  const cast = casts.of(world.name) ?? [];
  return cast.map(({ slug, name, about, likes }) => {
    const target = { world: world.name, with: slug };
    const talk = world.talk === null ? null : { path: pathOf(target, world.name), target, goesOn: false };
    const picture = casts.picture(world.name, name) ?? null;
    return { key: `${world.name}/${slug}`, world, name, about: about ?? '', likes, picture, isOwn: false, page: to.character(world.name, slug), talk };
  });
}

function ofSummary(world: World, one: CharacterSummary): Person {
  const { id, label, about, thumbnail } = one;
  const latest = talkList().latestWith(id);
  const page = one.visibility === 'public' && worlds.named(one.world) ? to.character(world.name, one.slug) : null;
  const talk = { path: latest?.path ?? to.chatWith(id), target: null, goesOn: latest !== undefined };
  return { key: id, world, name: label, about, likes: [], picture: thumbnail, isOwn: one.own, page, talk };
}

/** The characters that match the words, with matches by name first. */
function peopleFor(query: string, people: readonly Person[]): Person[] {
  const named = people.filter(({ name }) => matches(query, name));
  return [...named, ...people.filter((one) => !named.includes(one) && matches(query, one.name, one.about, ...one.likes))];
}
