import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Conversation, Message } from '../api/client';
import { fetchConversation, fetchLatest } from './questions';
import { LiveWorld } from './world.svelte';

vi.mock('../live/events.svelte', () => ({ events: { listen: () => vi.fn(), follow: vi.fn() } }));
vi.mock('../casts.svelte', () => ({ casts: { meet: vi.fn() } }));
vi.mock('./questions', () => ({
  look: async () => ({ replay: 'muffin' }),
  fetchLines: async (id: string) => linesOf(id),
  fetchLatest: vi.fn(async () => linesOf('muffin')),
  fetchConversations: async () => [],
  fetchConversation: vi.fn(async (id: string) => ({ id, topic: `a ${id}`, status: 'CLOSED' }) as Conversation),
}));

function linesOf(conversationId: string): Message[] {
  return [1, 2, 3].map((order) => ({ id: `${conversationId}-${order}`, conversationId, order, text: 'Hello.' }) as Message);
}

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

describe('a world', () => {
  it('learns the topic of a conversation that began and ended before the live events were connected', async () => {
    const world = new LiveWorld('friends', false);
    await vi.advanceTimersByTimeAsync(0);

    vi.mocked(fetchLatest).mockResolvedValue([...linesOf('muffin'), ...linesOf('sock')]);
    await world.load();
    await vi.advanceTimersByTimeAsync(2_000);

    const headings = world.reader.passages.map(({ thread, isReplay }) => [world.conversation(thread)?.topic, isReplay]);
    expect(headings).toEqual([['a muffin', true], ['a sock', false]]);
    expect(fetchConversation).toHaveBeenCalledTimes(2);
    world.leave();
  });
});
