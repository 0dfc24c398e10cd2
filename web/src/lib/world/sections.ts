// The pages that a world has under the People and Past tabs.

import type { World } from '../api/client';
import { isWatched } from '../front';
import { to } from '../route';

export type Section = 'Cast' | 'Relationships' | 'Directory' | 'Scenes' | 'Conversations' | 'Posts' | 'Who knows it';

interface Way {
  name: Section;
  path: string;
  /** The mechanic that this page requires. */
  needs?: string;
}

/** The pages under the same tab as this one, including itself. */
export function sectionsBeside(section: Section, world: World): Way[] {
  const { name, mechanics } = world;
  const people: Way[] = [
    { name: 'Cast', path: to.people(name) },
    { name: 'Relationships', path: to.bonds(name) },
    { name: 'Directory', path: to.bots(name), needs: 'bots' },
  ];
  const past: Way[] = [
    { name: 'Scenes', path: to.past(name), needs: 'travel' },
    { name: 'Conversations', path: to.past(name, mechanics.includes('travel') ? { of: 'conversations' } : {}) },
    { name: 'Posts', path: to.feed(name), needs: 'feed' },
    { name: 'Who knows it', path: to.knows(name) },
  ];
  const ways = people.some((way) => way.name === section) ? people : past;
  return isWatched(world) ? ways.filter(({ needs }) => needs === undefined || mechanics.includes(needs)) : [];
}
