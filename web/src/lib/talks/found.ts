// Searches for lines by their words, in a person's own talks and in the worlds they may read.

import { ask, client, isPassing, type World } from '../api/client';
import { describeError } from '../api/plain';
import { questions } from '../api/questions';
import { mayEnter } from '../front';
import { me } from '../me.svelte';
import { to } from '../route';
import { anchorOf } from './lines';
import { withoutMarkdown } from '../markdown/plain';

export interface FoundLine {
  id: string;
  /** Leads to the line itself. */
  path: string;
  speaker: string;
  /** Where it was said. */
  place: string;
  text: string;
  at: string;
}

export interface FoundLines {
  own: FoundLine[];
  /** False if the person's own talks have older matches. */
  isComplete: boolean;
  public: FoundLine[];
  /** Why some results are missing, in words for the user. */
  failure: string | null;
}

const OWN_MAX = 50;
const PUBLIC_MAX = 20;

async function fetchOwn(q: string): Promise<{ own: FoundLine[]; isComplete: boolean }> {
  if (me.account === null) return { own: [], isComplete: true };
  const { lines, complete } = await ask(client.GET('/me/search', { params: { query: { q, limit: OWN_MAX } } }));
  const own = lines.map(({ talkId, characterId, title, lineId, speaker, role, kind, content, at }) => ({
    id: lineId,
    path: `${kind === 'chat' ? to.chatWith(characterId ?? '', talkId) : to.room(talkId)}#${anchorOf(lineId)}`,
    speaker: kind === 'chat' && role === 'user' ? 'You' : speaker,
    place: withoutMarkdown(title ?? ''),
    text: content,
    at,
  }));
  return { own, isComplete: complete };
}

async function fetchPublic(q: string, worlds: readonly World[]): Promise<FoundLine[]> {
  if (!worlds.some(mayEnter)) return [];
  const { items } = await questions.search({ q, limit: PUBLIC_MAX });
  return items.map(({ message, conversation }) => ({
    id: message.id,
    path: to.message(conversation.id, message.id),
    speaker: message.from,
    place: worlds.find(({ name }) => name === conversation.world)?.title ?? '',
    text: message.text,
    at: message.createdAt,
  }));
}

/**
 * A query that the server rejects simply finds nothing. Only transient errors are reported as a
 * failure.
 */
export async function fetchLines(q: string, worlds: readonly World[]): Promise<FoundLines> {
  let failure: string | null = null;
  const failed = (error: unknown): null => {
    if (isPassing(error)) failure = describeError(error);
    return null;
  };
  const [own, open] = await Promise.all([fetchOwn(q).catch(failed), fetchPublic(q, worlds).catch(failed)]);
  return { own: [], isComplete: true, ...own, public: open ?? [], failure };
}
