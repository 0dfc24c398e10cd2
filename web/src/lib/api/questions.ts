// The requests that views make, in Parlor's own terms.

import { ask, client } from './client';
import type { components, operations } from './schema';

type Schemas = components['schemas'];
export type Bot = Schemas['Bot'];
export type CharacterProfile = Schemas['CharacterProfile'];
export type DeadLetter = Schemas['DeadLetter'];
export type Found = Schemas['Hit'];
export type Hop = Schemas['Hop'];
export type Inbox = Schemas['Inbox'];
export type Inspected = Schemas['InspectedMessage'];
export type Mark = Schemas['Mark'];
export type Post = Schemas['Post'];
export type Profile = Schemas['Profile'];
export type Quarrel = Schemas['Quarrel'];
export type RoleProcess = Schemas['Role'];
/** `messagesLost`: delivered by the broker but never processed, in a world that acknowledges automatically. */
export type Stats = Schemas['Stats'] & { messagesLost?: number };
export type StorageReport = Schemas['StorageReport'];
export type Trend = Schemas['Trend'];
export type UsageReport = Schemas['UsageReport'];

type Query<Operation extends keyof operations> = NonNullable<operations[Operation]['parameters']['query']>;

/** A list's filters, as they appear in the page's URL. An empty string means no filter. */
type Wish<Operation extends keyof operations> = { [Key in keyof Query<Operation>]?: string | number };

/** Omits empty values. The server rejects unknown values with its own message. */
function query<Operation extends keyof operations>(wish: Wish<Operation>): Query<Operation> {
  const given = Object.entries(wish).filter(([, value]) => value !== '' && value !== undefined);
  return Object.fromEntries(given) as Query<Operation>;
}

export const questions = {
  conversations: (wish: Wish<'all_conversations'>) =>
    ask(client.GET('/api/conversations', { params: { query: query<'all_conversations'>(wish) } })),
  search: (wish: Wish<'search'>) =>
    ask(client.GET('/api/search', { params: { query: query<'search'>(wish) } })),
  setPace: (world: string, pace: string) =>
    ask(client.PATCH('/api/worlds/{world}', { params: { path: { world } }, body: { pace, paused: null } })),
  inspect: (id: string) => ask(client.GET('/api/messages/{id}', { params: { path: { id } } })),
  directory: (wish: Wish<'directory'>) =>
    ask(client.GET('/api/directory', { params: { query: query<'directory'>(wish) } })),
  /** Everyone's posts, newest first. */
  posts: (wish: Wish<'latest'>) => ask(client.GET('/api/posts', { params: { query: query<'latest'>(wish) } })),
  replies: (id: string, wish: Wish<'replies'>) =>
    ask(client.GET('/api/posts/{id}/replies', { params: { path: { id }, query: query<'replies'>(wish) } })),
  /** One author's posts, newest first. */
  feed: (name: string, wish: Wish<'feed'>) =>
    ask(client.GET('/api/feeds/{name}', { params: { path: { name }, query: query<'feed'>(wish) } })),
  /** One reader's timeline. */
  timeline: (name: string, wish: Wish<'timeline'>) =>
    ask(client.GET('/api/timeline/{name}', { params: { path: { name }, query: query<'timeline'>(wish) } })),
  profile: (name: string, world: string) =>
    ask(client.GET('/api/feeds/{name}/profile', { params: { path: { name }, query: { world } } })),
  trends: (wish: Wish<'trending'>) => ask(client.GET('/api/trends', { params: { query: query<'trending'>(wish) } })),
  inboxes: (wish: Wish<'inboxes'>) =>
    ask(client.GET('/api/bus/inboxes', { params: { query: query<'inboxes'>(wish) } })),
  roles: () => ask(client.GET('/api/roles')),
  setRole: (id: string, wish: 'stop' | 'start') => {
    const params = { params: { path: { id } } };
    return ask(
      wish === 'stop' ? client.POST('/api/roles/{id}/stop', params) : client.POST('/api/roles/{id}/start', params),
    );
  },
  deadLetters: (world: string) => ask(client.GET('/api/dead-letters', { params: { query: { world } } })),
  settleDeadLetters: (wish: 'replay' | 'drop', world: string, ids: string[] | 'all') => {
    const body = ids === 'all' ? { world, ids: [], all: true } : { world, ids, all: false };
    return ask(
      wish === 'replay'
        ? client.POST('/api/dead-letters/replay', { body })
        : client.POST('/api/dead-letters/drop', { body }),
    );
  },
  usage: (days: number) => ask(client.GET('/api/usage', { params: { query: { days } } })),
  storage: (): Promise<StorageReport> => ask(client.GET('/api/storage')),
  stats: (world = ''): Promise<Stats> => ask(client.GET('/api/stats', { params: { query: query<'stats'>({ world }) } })),
};
