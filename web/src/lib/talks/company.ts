// Who is in a talk, in one shape for both chats and tables, so that one component can show either.

import type { World } from '../api/client';
import { casts } from '../casts.svelte';
import { names } from '../format';
import { worlds } from '../worlds.svelte';
import { ChatTalk } from './chat.svelte';
import { type GalleryCharacter, gallery } from './gallery.svelte';
import { talkList } from './list.svelte';
import type { RoomTalk } from './room.svelte';
import type { Member } from './rooms';

export type AnyTalk = ChatTalk | RoomTalk;

export interface Company {
  /** Whom it is with, and what its page is called. */
  name: string;
  title: string;
  world: World | null;
  /** The character of a talk for two, as long as they are there. */
  character: GalleryCharacter | null;
  /** What the faces are drawn from. */
  faces: { name: string; thumbnail: string | null } | { world: string; others: readonly Member[] };
}

export function companyOf(talk: AnyTalk): Company {
  if (talk instanceof ChatTalk) {
    const character = gallery().find(talk.character) ?? null;
    const name = character?.nickname ?? character?.name ?? talk.name ?? talkList().latestWith(talk.character)?.name ?? 'Somebody';
    return { name, title: character?.label ?? name, world: worlds.hosting(character?.world), character, faces: { name, thumbnail: character?.thumbnail ?? null } };
  }
  const others = talk.members.filter((member) => member !== talk.you);
  const name = others.length === 1 ? (others[0]?.name ?? '') : 'the table';
  return { name, title: talk.room?.title ?? '', world: talk.room?.world_closed ? null : worlds.hosting(talk.room?.world), character: null, faces: { world: talk.room?.world ?? '', others } };
}

/** The characters of a talk under the names that they have there. `character` is null if the user may not see them. */
export function charactersOf(talk: AnyTalk, company: Company): { name: string; character: GalleryCharacter | null }[] {
  if (talk instanceof ChatTalk) return [company];
  return talk.members.flatMap(({ name, character_id, companion }) => (character_id ? { name, character: (!companion && gallery().find(character_id)) || null } : []));
}

/** The names of the characters whose cards were written for a language model, while none is connected. */
export function withoutModel(talk: AnyTalk, company: Company): string[] {
  if (company.world?.model !== null || !company.world.takesModel || company.world.mystery) return [];
  return charactersOf(talk, company).flatMap(({ name, character }) => (character?.own || (character?.story && character.style === 'roleplay') ? name : []));
}

/** Null for a chat that has not begun. */
export const idOf = (talk: AnyTalk): string | null => (talk instanceof ChatTalk ? talk.session : talk.id);

/** Whether the talk is a story rather than real life. A chat that has not begun will be what its character says. */
export const isStory = (talk: AnyTalk, { character }: Company): boolean => talk.details?.story ?? character?.story ?? false;

/**
 * All greetings that the talk could open with, which are those of its first character. There are
 * none if the user joined an ongoing conversation.
 */
export function greetingsOf(talk: AnyTalk, company: Company): GalleryCharacter['greetings'] {
  if (!(talk instanceof ChatTalk) && talk.room?.joined_in) return [];
  const [first, ...others] = charactersOf(talk, company);
  const forGroups = others.length > 0 ? first?.character?.group_greetings : undefined;
  return [...(first?.character?.greetings ?? []), ...(forGroups ?? [])];
}

/** True if an answer in a chat is slow because no process runs that would write it. */
export function isUnattended(talk: AnyTalk, { name, world, character }: Company): boolean {
  if (talk.trouble === null || talk.troubleState !== 'slow' || !character || world?.talk !== 'chat' || !worlds.named(world.name)) return false;
  // One role answers for the whole cast, and so also for the private characters that it doesn't list.
  const cast = casts.of(world.name);
  return (cast?.find((one) => one.name === name) ?? cast?.[0])?.present === false;
}

/** The talk's status, as a sentence. */
export function standing(talk: AnyTalk, company: Company): string {
  const { name } = company;
  if (talk.state === 'ended') return '';
  if (talk.state === 'lost') return 'The server can’t be reached; trying again';
  if (talk.state === 'connecting') return 'Coming to the table';
  if (talk instanceof ChatTalk) {
    if (isUnattended(talk, company)) return `${name} is away just now`;
    if (talk.state === 'idle') return `${name} is here: say something`;
    return `${name} is ${talk.typing?.text || talk.rewriting?.text ? 'talking' : talk.isBusy ? 'looking for words' : 'here'}`;
  }
  if (talk.isAway) return 'You are away from the table';
  const present = talk.members.filter((member) => member.present && member !== talk.you);
  return present.length === 0 ? 'You are alone at the table' : `At the table with ${names(present.map((member) => member.name))}`;
}

/** True for a story that this person plays alone. Its branches serve as saves, so they also keep a line that is deleted. */
export function isSoloStory(talk: AnyTalk, company: Company): boolean {
  return talk instanceof ChatTalk ? isStory(talk, company) : talk.room?.solo_story === true;
}
