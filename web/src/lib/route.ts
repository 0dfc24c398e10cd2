// Which view a path names. Pages have addresses of their own, so that they can be passed on.

export type Route =
  | { view: 'house'; world: string | null }
  | { view: 'conversations' }
  | { view: 'conversation'; id: string }
  | { view: 'map'; world: string }
  | { view: 'bots'; world: string }
  | { view: 'feed'; world: string; name: string | null }
  | { view: 'knows'; world: string }
  | { view: 'bonds'; world: string }
  | { view: 'rooms' }
  | { view: 'room'; id: string }
  | { view: 'invite'; code: string }
  | { view: 'chat'; character: string | null; session: string | null }
  | { view: 'chatroom' }
  | { view: 'ops' }
  | { view: 'missing' };

/** An address inside a world; null: of the one that is shown where none is named. */
export type WorldRoute = Extract<Route, { world: string | null }>;

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

function decoded(part: string): string | null {
  try {
    return decodeURIComponent(part);
  } catch {
    return null;
  }
}

export function match(path: string): Route {
  const parts = path.split('/').filter((part) => part !== '').map(decoded);
  const [first, second, third, fourth] = parts;
  if (parts.length === 0) return { view: 'house', world: null };
  if (first === 'worlds' && parts.length === 2 && second) return { view: 'house', world: second };
  if (first === 'worlds' && parts.length === 3 && second && (third === 'map' || third === 'bots' || third === 'knows' || third === 'bonds')) {
    return { view: third, world: second };
  }
  if (first === 'worlds' && parts.length === 3 && second && third === 'feed') return { view: 'feed', world: second, name: null };
  if (first === 'worlds' && parts.length === 4 && second && third === 'feed' && fourth) {
    return { view: 'feed', world: second, name: fourth };
  }
  if (first === 'conversations' && parts.length === 1) return { view: 'conversations' };
  if (first === 'conversations' && parts.length === 2 && second && UUID.test(second)) {
    return { view: 'conversation', id: second };
  }
  if (first === 'chat' && parts.length === 1) return { view: 'chat', character: null, session: null };
  if (first === 'chat' && parts.length <= 3 && second && UUID.test(second) && (third === undefined || (third && UUID.test(third)))) {
    return { view: 'chat', character: second, session: third ?? null };
  }
  if (first === 'chatroom' && parts.length === 1) return { view: 'chatroom' };
  if (first === 'rooms' && parts.length === 1) return { view: 'rooms' };
  if (first === 'rooms' && parts.length === 2 && second && UUID.test(second)) return { view: 'room', id: second };
  if (first === 'invite' && parts.length === 2 && second) return { view: 'invite', code: second };
  if (first === 'ops' && parts.length === 1) return { view: 'ops' };
  return { view: 'missing' };
}

/** Paths of the views. */
export const to = {
  house: (world: string | null): string => (world === null ? '/' : `/worlds/${encodeURIComponent(world)}`),
  map: (world: string): string => `/worlds/${encodeURIComponent(world)}/map`,
  bots: (world: string): string => `/worlds/${encodeURIComponent(world)}/bots`,
  feed: (world: string, name: string | null = null): string =>
    `/worlds/${encodeURIComponent(world)}/feed${name === null ? '' : `/${encodeURIComponent(name)}`}`,
  knows: (world: string, q = ''): string => `/worlds/${encodeURIComponent(world)}/knows${q === '' ? '' : `?${new URLSearchParams({ q })}`}`,
  bonds: (world: string): string => `/worlds/${encodeURIComponent(world)}/bonds`,
  conversations: (): string => '/conversations',
  conversationsOf: (world: string, participant: string): string =>
    `/conversations?${new URLSearchParams({ world, participant })}`,
  conversation: (id: string): string => `/conversations/${encodeURIComponent(id)}`,
  message: (conversation: string, id: string): string =>
    `/conversations/${encodeURIComponent(conversation)}#m-${encodeURIComponent(id)}`,
  chat: (): string => '/chat',
  chatWith: (character: string, session: string | null = null): string =>
    `/chat/${encodeURIComponent(character)}${session === null ? '' : `/${encodeURIComponent(session)}`}`,
  chatroom: (world: string | null = null): string =>
    `/chatroom${world === null ? '' : `?${new URLSearchParams({ world })}`}`,
  rooms: (): string => '/rooms',
  room: (id: string): string => `/rooms/${encodeURIComponent(id)}`,
  ops: (): string => '/ops',
  inbox: (name: string): string => `/ops?${new URLSearchParams({ inbox: name })}`,
};
