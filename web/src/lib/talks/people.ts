// Everybody that a user can meet on this server: the casts of all worlds, and the characters that people made.

import type { World } from '../api/client';
import { casts } from '../casts.svelte';
import { hasChat } from '../front';
import { to } from '../route';
import { type GalleryCharacter, gallery } from './gallery.svelte';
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

/** The characters of one world, the user's own first. Those in the gallery include all that the user may see. */
export function peopleOf(world: World): Person[] {
  const cast = casts.of(world.name) ?? [];
  const listed = hasChat(world) ? gallery().all?.filter((one) => one.world === world.name) : undefined;
  if (listed) {
    const abouts = new Map(cast.map(({ slug, about }) => [slug, about]));
    return listed.map((one) => ofGallery(world, one, abouts.get(one.slug))).sort((a, b) => Number(b.isOwn) - Number(a.isOwn));
  }
  return cast.map(({ slug, name, about, likes }) => {
    const target = { world: world.name, with: slug };
    const talk = world.talk === null ? null : { path: pathOf(target, world.name), target, goesOn: false };
    const picture = casts.picture(world.name, name) ?? null;
    return { key: `${world.name}/${slug}`, world, name, about: about ?? '', likes, picture, isOwn: false, page: to.character(world.name, slug), talk };
  });
}

function ofGallery(world: World, one: GalleryCharacter, about: string | null | undefined): Person {
  const { id, name, likes, picture } = one;
  const latest = talkList().latestWith(id);
  const page = one.visibility === 'public' ? to.character(world.name, one.slug) : null;
  const talk = { path: latest?.path ?? to.chatWith(id), target: null, goesOn: latest !== undefined };
  return { key: id, world, name, about: about || one.greeting || '', likes, picture, isOwn: one.own, page, talk };
}

/** The characters that match the words, with matches by name first. */
export function peopleFor(query: string, people: readonly Person[]): Person[] {
  const named = people.filter(({ name }) => matches(query, name));
  return [...named, ...people.filter((one) => !named.includes(one) && matches(query, one.name, one.about, ...one.likes))];
}
