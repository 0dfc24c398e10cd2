// The world being viewed: who talks with whom, how they feel, and what is read.

import { announcer } from '../announce.svelte';
import { ask, type Conversation, client, isPassing, type Message } from '../api/client';
import { describeError } from '../api/plain';
import { casts } from '../casts.svelte';
import { names } from '../format';
import { events } from '../live/events.svelte';
import type { Happening } from '../live/happening';
import { Reader } from '../reading/reader.svelte';
import { fetchConversation, fetchConversations, fetchLatest, fetchLines, isTalk, look } from './questions';

/**
 * The most conversations that are listed as active, and the most that are cached for their
 * headings.
 */
export const ACTIVE_MAX = 30;
const KNOWN_MAX = 600;
const THREADS_MAX = 8;
/** Lines that are fetched on arrival. */
const LATEST = 24;
/** The minimum interval between updates of who is talking. */
const SHOW_EVERY_MS = 400;
/** How long after a line the moods are fetched. */
const FEEL_AFTER_MS = 3_000;
/** How often to check for nothing left to read, and how long to wait after a check that found nothing new. */
const LOOK_EVERY_MS = 1_500;
const LOOK_AGAIN_MS = 10_000;
const RETRY_MS = 3_000;

export class LiveWorld {
  active = $state.raw<readonly Conversation[]>([]);
  moods = $state.raw<ReadonlyMap<string, number>>(new Map());
  ready = $state(false);
  error = $state<string | null>(null);
  readonly reader = new Reader<Message>({
    isOpen: (id) => this.#known.get(id)?.status === 'ACTIVE',
    isSide: ({ conversationKind }) => conversationKind === 'side',
    threadsMax: THREADS_MAX,
  });

  #known = new Map<string, Conversation>();
  /** Incremented when a conversation's details arrive after its lines. */
  #learnt = $state(0);
  /** Conversations that were in the column during this visit: none is played twice. */
  #read = new Set<string>();
  /** Live events that arrive while the history is still loading. */
  #early: Message[] | null = [];
  /** Lines that were said before the visitor arrived. */
  #before = new Set<string>();
  #onLines = new Set<(messages: readonly Message[]) => void>();
  #timers: Partial<Record<'show' | 'feel' | 'look' | 'load', ReturnType<typeof setTimeout>>> = {};
  #stop: () => void;
  #isGone = false;

  /** `showsMoods`: the stage has room to show each character's mood. */
  constructor(
    readonly name: string,
    readonly showsMoods: boolean,
  ) {
    this.#stop = events.listen((happenings) => this.#take(happenings));
    events.follow(name);
    void this.load();
  }

  /** Who talks in a conversation and about what, where that is known. */
  conversation(id: string): Conversation | undefined {
    void this.#learnt;
    return this.#known.get(id);
  }

  /** Calls back with all messages as they come, whether they will be read or not. */
  onMessages(listener: (messages: readonly Message[]) => void): () => void {
    this.#onLines.add(listener);
    return () => this.#onLines.delete(listener);
  }

  /** Reads this conversation now, from its beginning. */
  async listenTo(id: string): Promise<void> {
    // The reader waits for a first line only if it knows that the conversation is open, and that event may come later.
    const [lines] = await Promise.all([fetchLines(id).catch(() => []), this.#note(id)]);
    if (!this.#isGone) this.reader.turnTo(id, lines);
  }

  leave(): void {
    this.#isGone = true;
    this.#stop();
    this.reader.leave();
    for (const timer of Object.values(this.#timers)) clearTimeout(timer);
  }

  /** Fetches what was said and who is talking, retrying while the server is down. */
  async load(): Promise<void> {
    const wereOpen = [...this.#known.values()].filter(({ status }) => status === 'ACTIVE');
    try {
      const [latest, open] = await Promise.all([fetchLatest(this.name, LATEST), fetchConversations(this.name, 'ACTIVE', ACTIVE_MAX)]);
      if (this.#isGone) return;
      const still = new Set(open.map(({ id }) => id));
      // Close those whose end we missed. Events received in the meantime are newer than the response.
      for (const one of wereOpen) if (!still.has(one.id)) this.#known.set(one.id, { ...one, status: 'CLOSED' });
      for (const one of open.reverse()) if (!this.#known.has(one.id)) this.#known.set(one.id, one);
      this.#showActive();
      if (this.ready) this.#fillGap(latest);
      else await this.#arrive(latest);
      this.error = null;
      this.ready = true;
      void this.#feel();
    } catch (error) {
      this.error = describeError(error);
      if (isPassing(error)) this.#later('load', RETRY_MS, () => this.load());
    }
  }

  /** The most recently heard conversation is shown at once; other active ones wait their turn. */
  async #arrive(latest: readonly Message[]): Promise<void> {
    const isOpen = ({ conversationId }: Message): boolean => this.#known.get(conversationId)?.status === 'ACTIVE';
    this.#before = new Set(latest.map(({ id }) => id));
    const replay = this.active.length === 0 ? await this.#look() : null;
    const last = latest.findLast(isOpen) ?? latest.findLast(({ conversationKind }) => conversationKind !== 'side');
    const wasRead = ({ conversationId }: Message): boolean => conversationId === last?.conversationId;
    if (replay !== null) await this.#play(replay);
    else if (last) {
      void this.#note(last.conversationId);
      this.reader.show(last.conversationId, latest.filter(wasRead));
    }
    const early = this.#early ?? [];
    this.#early = null;
    for (const message of [...latest.filter(isOpen), ...early]) this.#hear(message);
    this.#keepAlive(LOOK_EVERY_MS);
  }

  /** A conversation may have begun and ended during a gap in the events. Then only its lines tell of it. */
  #fillGap(latest: readonly Message[]): void {
    const missed = latest.filter(({ id }) => !this.#before.has(id));
    for (const id of new Set(missed.map(({ conversationId }) => conversationId))) void this.#note(id);
    for (const message of missed) this.#hear(message);
  }

  #keepAlive(ms: number): void {
    this.#later('look', ms, async () => {
      const isQuiet = this.reader.isIdle && this.active.length === 0 && !document.hidden && events.state === 'live';
      const replay = isQuiet ? await this.#look() : null;
      if (replay !== null) await this.#play(replay);
      const hasNothing = isQuiet && this.reader.isIdle && this.active.length === 0;
      this.#keepAlive(hasNothing ? LOOK_AGAIN_MS : LOOK_EVERY_MS);
    });
  }

  /** The conversation to replay, if the world starts none. A world that can't be woken just stays quiet. */
  async #look(): Promise<string | null> {
    try {
      const { replay = null } = await look(this.name);
      if (replay === null || !this.#read.has(replay)) return replay;
      const earlier = await fetchConversations(this.name, 'CLOSED', ACTIVE_MAX);
      return earlier.find(({ id, kind, exchanges }) => !this.#read.has(id) && kind !== 'side' && exchanges > 1)?.id ?? null;
    } catch {
      return null;
    }
  }

  async #play(id: string): Promise<void> {
    const lines = await fetchLines(id).catch(() => []);
    if (this.#isGone || lines.length === 0 || !this.reader.isIdle) return;
    void this.#note(id);
    this.reader.replay(id, lines);
  }

  /** This conversation is being read, so its heading is needed. */
  async #note(id: string): Promise<void> {
    this.#read.add(id);
    if (this.#known.has(id)) return;

    // On failure, its lines still show who is talking.
    const conversation = await fetchConversation(id).catch(() => null);
    if (conversation === null) return;
    if (!this.#known.has(id)) this.#known.set(id, conversation);
    this.#learnt += 1;
  }

  #take(happenings: readonly Happening[]): void {
    const fresh: Message[] = [];
    for (const happening of happenings) {
      if (happening.what === 'message') fresh.push(happening.message);
      else if (happening.what === 'opened' || happening.what === 'closed') this.#turned(happening.conversation);
    }
    if (fresh.length === 0) return;
    for (const message of fresh) if (isTalk(message.conversationKind)) this.#hear(message);
    for (const listener of this.#onLines) listener(fresh);
    if (this.showsMoods) this.#later('feel', FEEL_AFTER_MS, () => this.#feel());
  }

  #hear(message: Message): void {
    if (this.#early !== null) {
      this.#early = [...this.#early.slice(-KNOWN_MAX), message];
      return;
    }
    casts.meet(this.name, message.from);
    this.#read.add(message.conversationId);
    if (this.#read.size > KNOWN_MAX) this.#read.delete(this.#read.values().next().value ?? '');
    this.reader.hear(message.conversationId, message, message.order === 1);
  }

  #turned(conversation: Conversation): void {
    if (!isTalk(conversation.kind) || conversation.world !== this.name) return;
    this.#known.set(conversation.id, conversation);
    this.#later('show', SHOW_EVERY_MS, () => this.#showActive());
    const { status, participants, topic } = conversation;
    if (status === 'ACTIVE' && this.active.length < 3) announcer.say(`${names(participants)} talk${topic ? ` about ${topic}` : ''}.`);
  }

  #showActive(): void {
    const shown = new Set(this.reader.passages.map(({ thread }) => thread));
    for (const id of [...this.#known.keys()].slice(0, -KNOWN_MAX)) if (!shown.has(id)) this.#known.delete(id);
    this.active = [...this.#known.values()].filter(({ status }) => status === 'ACTIVE').slice(-ACTIVE_MAX);
  }

  /** Fetches the moods from the server, which knows what was said against whom. */
  async #feel(): Promise<void> {
    if (!this.showsMoods) return;
    const params = { path: { world: this.name } };
    const moods = await ask(client.GET('/api/worlds/{world}/moods', { params })).catch(() => null);
    if (moods) this.moods = new Map(moods.items.map(({ name, mood }) => [name, mood]));
  }

  /** Schedules something, unless it is already scheduled. */
  #later(what: 'show' | 'feel' | 'look' | 'load', ms: number, act: () => unknown): void {
    if (this.#isGone) return;
    this.#timers[what] ??= setTimeout(() => {
      delete this.#timers[what];
      act();
    }, ms);
  }
}
