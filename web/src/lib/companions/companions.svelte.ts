// What somebody's companions said, how they feel, and who ran away. Fetched on demand, with no open connection.

import { ask, client, Refusal } from '../api/client';
import { describeError } from '../api/plain';
import type { components } from '../api/schema';
import { detached, me, perVisitor } from '../me.svelte';
import { unread } from '../unread.svelte';
import { uuid } from '../uuid';
import { noteAlike } from './marks.svelte';

type Schemas = components['schemas'];
export type CompanionConversation = Schemas['Talk'];
export type ConversationLine = Schemas['TalkLine'];
export type Creature = Schemas['Creature'];
export type Moods = Schemas['Moods'];
export type Mood = Schemas['Mood'];
export type Runaway = Schemas['Runaway'];
export type Recovered = Schemas['Recovered'];
export type Notice = Schemas['Notification'];
export type Candidate = Schemas['Candidate'];

/** The conversation on the stage, and ten earlier ones. */
const CONVERSATIONS = 11;
const NOTICES = 4;
/**
 * How long to poll for a newcomer's first conversation. It starts soon after moving in, unless the
 * day's limit is reached.
 */
const FIRST_CONVERSATION_MS_MAX = 15_000;
const POLL_INTERVAL_MS = 1_000;

/** Cached for the life of the page, so that returning to the view is instant. */
const companionsByWorld = perVisitor(() => new Map<string, Companions>());

/** Returns the current user's companions in a world. */
export function companionsOf(world: string): Companions {
  const all = companionsByWorld();
  const companions = all.get(world) ?? detached(() => new Companions(world));
  all.set(world, companions);
  return companions;
}

/** Fetches the characters from which a person can choose their first companion. */
export async function fetchCandidates(world: string): Promise<readonly Candidate[]> {
  return (await ask(client.GET('/api/chatroom/companions', { params: { query: { world } } }))).items;
}

/** A made-up conversation, for people who have no companions yet. Each `round` gives another. */
export function fetchSample(world: string, round: number): Promise<CompanionConversation> {
  return ask(client.GET('/api/chatroom/sample', { params: { query: { world, round } } }));
}

export class Companions {
  conversations = $state.raw<readonly CompanionConversation[]>([]);
  runaways = $state.raw<readonly Runaway[]>([]);
  moods = $state.raw<Moods | null>(null);
  notices = $state.raw<readonly Notice[]>([]);
  ready = $state(false);
  error = $state<string | null>(null);
  /** The outcome of the last attempt. */
  outcome = $state.raw<Recovered | null>(null);

  /** Somebody has just moved in, and may be talking already. */
  settling = $state(false);
  /** The team, in slot order. */
  team = $derived(
    (this.moods?.companions ?? [])
      .filter(({ teamSlot }) => teamSlot !== null)
      .sort((a, b) => (a.teamSlot ?? 0) - (b.teamSlot ?? 0)),
  );

  /** Idempotency keys of unanswered attempts, so that a retry isn't applied twice. */
  #keys = new Map<string, string>();

  constructor(readonly world: string) {}

  get #query(): { world: string } {
    return { world: this.world };
  }

  async load(): Promise<void> {
    const query = this.#query;
    try {
      const [conversations, runaways, moods, notices] = await Promise.all([
        ask(client.GET('/api/chatroom/conversations', { params: { query: { ...query, limit: CONVERSATIONS } } })),
        ask(client.GET('/api/chatroom/runaways', { params: { query } })),
        ask(client.GET('/api/chatroom/moods', { params: { query } })),
        ask(client.GET('/api/notifications', { params: { query: { limit: NOTICES } } })),
      ]);
      noteAlike([...moods.companions, ...runaways.items]);
      this.conversations = conversations.items;
      this.runaways = runaways.items;
      this.moods = moods;
      this.notices = notices.items;
      this.error = null;
      this.ready = true;
    } catch (error) {
      this.#failed(error);
    }
  }

  /** Marks a conversation as read. */
  async read(conversation: CompanionConversation): Promise<void> {
    if (conversation.readAt) return;
    const at = new Date().toISOString();
    this.conversations = this.conversations.map((one) => (one.id === conversation.id ? { ...one, readAt: at } : one));
    try {
      const left = await ask(
        client.POST('/api/chatroom/mark-read/{id}', { params: { path: { id: conversation.id }, query: this.#query } }),
      );
      unread.count = left.unread;
    } catch (error) {
      this.conversations = this.conversations.map((one) => (one.id === conversation.id ? { ...one, readAt: null } : one));
      me.isSignedOutBy(error);
    }
  }

  /** Marks everything as read, whether it was played or not. */
  async readAll(): Promise<void> {
    unread.count = (await ask(client.POST('/api/chatroom/mark-read', { params: { query: this.#query } }))).unread;
    const at = new Date().toISOString();
    this.conversations = this.conversations.map((one) => ({ ...one, readAt: one.readAt ?? at }));
  }

  /** Tries to win back a runaway at the price that it shows; fails with a {@link Refusal} if the attempt could not be made. */
  async recover(runaway: Runaway): Promise<Recovered> {
    const creatureId = runaway.creatureId;
    const key = this.#keys.get(creatureId) ?? uuid();
    this.#keys.set(creatureId, key);
    try {
      const made = await ask(
        client.POST('/api/chatroom/recover/{creatureId}', {
          params: { path: { creatureId }, header: { 'Idempotency-Key': key }, query: { ...this.#query, price: runaway.price } },
        }),
      );
      this.#keys.delete(creatureId);
      this.outcome = made;
      await this.load();
      return made;
    } catch (error) {
      // Keep the key only if the attempt may have gone through.
      if (error instanceof Refusal && error.status !== 0 && error.status < 500) {
        this.#keys.delete(creatureId);
        // The price or the coins may have changed on another device.
        await this.load();
      }
      throw error;
    }
  }

  /** Moves a companion in, along with others. With no name given, it keeps the name of its kind. */
  async choose(character: string, name: string): Promise<void> {
    this.settling = true;
    try {
      const body = { character, ...(name === '' ? {} : { name }) };
      this.moods = await ask(client.POST('/api/chatroom/companions', { params: { query: this.#query }, body }));
    } catch (error) {
      this.settling = false;
      throw error;
    }
    void this.#settle();
  }

  async #settle(): Promise<void> {
    const end = Date.now() + FIRST_CONVERSATION_MS_MAX;
    const before = this.conversations[0]?.id;
    while (Date.now() < end && this.conversations[0]?.id === before) {
      await new Promise((done) => setTimeout(done, POLL_INTERVAL_MS));
      await this.load();
    }
    this.settling = false;
  }

  /** Puts a companion into the team, or takes it out. */
  async toggleTeam(creature: Creature): Promise<void> {
    // The request names the whole team, which may have changed on another device.
    this.moods = await ask(client.GET('/api/chatroom/moods', { params: { query: this.#query } }));
    const others = this.team.filter(({ creatureId }) => creatureId !== creature.creatureId);
    const members = creature.teamSlot === null ? [...others, creature] : others;
    this.moods = await ask(
      client.PUT('/api/chatroom/team', {
        params: { query: this.#query },
        body: { members: members.map(({ creatureId }) => creatureId) },
      }),
    );
  }

  async meditate(creature: Creature): Promise<void> {
    const changed = await ask(
      client.POST('/api/chatroom/meditate/{creatureId}', {
        params: { path: { creatureId: creature.creatureId }, query: this.#query },
      }),
    );
    if (!this.moods) return;
    const companions = this.moods.companions.map((one) =>
      one.creatureId === changed.creatureId ? { ...changed, trend: one.trend } : one,
    );
    this.moods = { ...this.moods, companions };
  }

  #failed(error: unknown): void {
    if (!me.isSignedOutBy(error)) this.error = describeError(error);
  }
}
