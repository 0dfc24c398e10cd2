import { describe, expect, it } from 'vitest';
import type { World } from './api/client';
import { entranceOf, frontOf } from './front';
import { match, type WorldRoute } from './route';

const world = (name: string, changes: { access?: string; mechanics?: string[]; answers?: string; mayOperate?: boolean } = {}): World => ({
  name,
  title: name,
  about: '',
  access: changes.access ?? 'open',
  paused: false,
  mayOperate: changes.mayOperate ?? false,
  pace: '1s',
  characters: [],
  mechanics: changes.mechanics ?? [],
  routing: { inbox: 'shared', exchange: { name: 'x', type: 'direct' }, queue: 'q', key: 'k', answers: changes.answers ?? null },
  aliases: [],
  model: null,
  rooms: false,
});

const table = world('table', { mechanics: ['gossip'] });
const travels = world('travels', { mechanics: ['travel'] });
const chat = world('chat', { access: 'session', answers: 'a' });
const nest = world('nest', { access: 'session', mechanics: ['group'] });
const closed = world('closed', { access: 'session', mechanics: ['travel'] });

const at = (path: string, ...worlds: World[]): string => {
  const entrance = entranceOf(match(path) as WorldRoute, worlds);
  if (entrance.is === 'elsewhere') return entrance.path;
  return `${entrance.is} ${entrance.world?.name ?? 'nothing'}`;
};

describe('a world', () => {
  it('opens on what it is', () => {
    expect([table, travels, chat, nest, closed].map(frontOf)).toEqual([
      '/worlds/table',
      '/worlds/travels/map',
      '/chat',
      '/chatroom?world=nest',
      '/worlds/closed',
    ]);
  });

  it('that is alone is the front page', () => {
    const fronts = [table, travels, chat, nest, closed].map((one) => at('/', one));
    expect(fronts).toEqual(['view table', '/worlds/travels/map', '/chat', '/chatroom?world=nest', 'closed closed']);
  });

  it('is the front page before those for which one signs in', () => {
    expect(at('/', nest, chat, closed, table, travels)).toBe('view table');
    expect(at('/', nest, chat)).toBe('/chatroom?world=nest');
  });

  it('is found by its name, and nobody is led where they would be refused', () => {
    const all = [table, travels, chat, nest, closed];
    expect(at('/worlds/travels', ...all)).toBe('view travels');
    expect(at('/worlds/chat', ...all)).toBe('/chat');
    expect(at('/worlds/nest/map', ...all)).toBe('/chatroom?world=nest');
    expect(at('/worlds/closed/map', ...all)).toBe('closed closed');
    expect(at('/worlds/other', ...all)).toBe('view nothing');
  });

  it('that is for signed-in people shows itself to an administrator', () => {
    const all = [chat, closed].map((one) => ({ ...one, mayOperate: true }));
    expect(at('/worlds/chat', ...all)).toBe('view chat');
    expect(at('/worlds/closed/map', ...all)).toBe('view closed');
    expect(at('/', ...all)).toBe('/chat');
  });
});
