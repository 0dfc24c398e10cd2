// Maps paths to views. Each page has its own URL, so that it can be shared.

/** What follows a world's name in a URL. */
const WORLD_PAGES = ['people', 'past', 'about', 'map', 'bots', 'knows', 'bonds'] as const;
/** Paths with a single segment. */
const SINGLE_PAGES = ['worlds', 'conversations', 'cards', 'talks', 'you', 'search', 'rooms', 'chatroom', 'server', 'ops'] as const;

type Each<View> = View extends string ? { view: View } : never;

export type Route =
  | Each<'home' | 'missing' | 'new-world' | (typeof SINGLE_PAGES)[number]>
  | (Each<'world' | 'edit-world' | (typeof WORLD_PAGES)[number]> & { world: string })
  | { view: 'character'; world: string; slug: string }
  | { view: 'feed'; world: string; name: string | null }
  | { view: 'conversation'; id: string }
  | { view: 'room'; id: string }
  | { view: 'invite'; code: string }
  | { view: 'chat'; character: string | null; session: string | null };

export type View = Route['view'];

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const MISSING: Route = { view: 'missing' };

function partsOf(path: string): string[] | null {
  try {
    return path.split('/').filter((part) => part !== '').map(decodeURIComponent);
  } catch {
    return null;
  }
}

function inWorld(world: string, [page, name, ...more]: readonly string[]): Route {
  if (page === undefined) return { view: 'world', world };
  if (more.length > 0) return MISSING;
  if (page === 'feed') return { view: 'feed', world, name: name ?? null };
  if (name !== undefined) return page === 'people' ? { view: 'character', world, slug: name } : MISSING;
  const view = WORLD_PAGES.find((one) => one === page);
  return view ? { view, world } : MISSING;
}

export function match(path: string): Route {
  const parts = partsOf(path);
  if (parts === null) return MISSING;
  const [first, second, ...rest] = parts;
  if (first === undefined) return { view: 'home' };
  if (first === 'chat' && rest.length <= 1 && parts.slice(1).every((part) => UUID.test(part))) {
    return { view: 'chat', character: second ?? null, session: rest[0] ?? null };
  }
  if (second === undefined) {
    const view = SINGLE_PAGES.find((one) => one === first);
    return view ? { view } : MISSING;
  }
  if (first === 'worlds') return inWorld(second, rest);
  if (first === 'server' && second === 'worlds' && rest[0] && rest.length === 1) return { view: 'edit-world', world: rest[0] };
  if (rest.length > 0) return MISSING;
  if (first === 'server' && second === 'new-world') return { view: second };
  if (first === 'invite') return { view: 'invite', code: second };
  if (first === 'conversations' && UUID.test(second)) return { view: 'conversation', id: second };
  if (first === 'rooms' && UUID.test(second)) return { view: 'room', id: second };
  return MISSING;
}

const part = encodeURIComponent;
const worldPath = (world: string): string => `/worlds/${part(world)}`;

/** A path with a query of those values that are not empty. */
export function withQuery(path: string, query: Record<string, string>): string {
  const text = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== '')).toString();
  return text === '' ? path : `${path}?${text}`;
}

/** Paths of the views. */
export const to = {
  home: (): string => '/',
  world: worldPath,
  people: (world: string): string => `${worldPath(world)}/people`,
  character: (world: string, slug: string): string => `${worldPath(world)}/people/${part(slug)}`,
  past: (world: string, query: Record<string, string> = {}): string => withQuery(`${worldPath(world)}/past`, query),
  about: (world: string): string => `${worldPath(world)}/about`,
  map: (world: string): string => `${worldPath(world)}/map`,
  bots: (world: string): string => `${worldPath(world)}/bots`,
  feed: (world: string, name: string | null = null): string => `${worldPath(world)}/feed${name === null ? '' : `/${part(name)}`}`,
  knows: (world: string, q = ''): string => withQuery(`${worldPath(world)}/knows`, { q }),
  bonds: (world: string): string => `${worldPath(world)}/bonds`,
  conversations: (): string => '/conversations',
  conversationsOf: (world: string, participant: string): string => withQuery(`${worldPath(world)}/past`, { participant }),
  conversation: (id: string): string => `/conversations/${part(id)}`,
  message: (conversation: string, id: string): string => `/conversations/${part(conversation)}#m-${part(id)}`,
  talks: (): string => '/talks',
  cards: (): string => '/cards',
  you: (): string => '/you',
  search: (q = ''): string => withQuery('/search', { q }),
  chat: (): string => '/chat',
  chatWith: (character: string, session: string | null = null): string =>
    `/chat/${part(character)}${session === null ? '' : `/${part(session)}`}`,
  chatroom: (world: string | null = null): string => withQuery('/chatroom', { world: world ?? '' }),
  rooms: (): string => '/rooms',
  room: (id: string): string => `/rooms/${part(id)}`,
  server: (): string => '/server',
  ops: (): string => '/ops',
  inbox: (name: string): string => withQuery('/ops', { inbox: name }),
};
