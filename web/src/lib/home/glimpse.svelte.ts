// A preview of a world: one line at a time, at reading speed. It polls instead of keeping a connection, since a
// browser allows only six per server and a server may have more worlds than that.

import type { Message, World } from '../api/client';
import { casts } from '../casts.svelte';
import { isWatched, stageOf } from '../front';
import { readingMs } from '../reading/reader.svelte';
import { fetchLatest, fetchLines, fetchScenes, look } from '../world/questions';

export interface Glimpsed {
  id: string;
  /** Who speaks, or where it happens. */
  by: string;
  text: string;
  /** Those whom it is about, the speaker first. */
  who: readonly string[];
  when: 'now' | 'replay' | 'saying';
}

const LATEST = 8;
/** The delay after a poll that found nothing new. It grows up to the maximum. */
const ASK_AGAIN_MS = 700;
const ASK_AGAIN_MS_MAX = 20_000;
/** Extra time for each line, because several previews are read side by side. */
const LINGER_MS = 1_500;
/** An older line no longer counts as just said. */
const FRESH_MS = 90_000;
const SEEN_MAX = 500;

const ofMessage = ({ id, from, to, text }: Message, when: Glimpsed['when']): Glimpsed => ({ id, by: from, text, who: [from, ...to], when });

export class Glimpse {
  line = $state.raw<Glimpsed | null>(null);
  hasLooked = $state(false);
  /** The user is reading, so the current line is not replaced. */
  isHeld = false;

  #queue: Glimpsed[] = [];
  #seen = new Set<string>();
  #round = 0;
  #againMs = ASK_AGAIN_MS;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isGone = false;

  constructor(readonly world: World) {
    void this.#step();
  }

  leave(): void {
    this.#isGone = true;
    clearTimeout(this.#timer);
  }

  async #step(): Promise<void> {
    let ms = LINGER_MS;
    if (!document.hidden && !(this.isHeld && this.line)) {
      if (this.#queue.length === 0) this.#queue = await this.#more().catch(() => []);
      const line = this.#queue.shift();
      if (line) this.#show(line);
      this.hasLooked = true;
      ms = line ? readingMs(line.text) + LINGER_MS : this.#againMs;
      this.#againMs = line ? ASK_AGAIN_MS : Math.min(ASK_AGAIN_MS_MAX, this.#againMs * 1.5);
    }
    if (!this.#isGone) this.#timer = setTimeout(() => void this.#step(), ms);
  }

  #show(line: Glimpsed): void {
    this.line = line;
    this.#seen.add(line.id);
    if (this.#seen.size > SEEN_MAX) this.#seen.delete(this.#seen.values().next().value ?? '');
  }

  async #more(): Promise<Glimpsed[]> {
    if (!isWatched(this.world)) return this.#sayings();
    const said = stageOf(this.world) === 'map' ? await this.#scenes() : await this.#lines();
    const fresh = said.filter(({ id, when }) => when === 'now' && !this.#seen.has(id));
    if (fresh.length > 0) return fresh;
    const { replay } = await look(this.world.name);
    const earlier = replay ? (await fetchLines(replay)).map((line) => ofMessage(line, 'replay')) : this.line ? [] : said.slice(-1);
    return earlier.filter(({ id }) => !this.#seen.has(id));
  }

  /** The latest lines of one conversation. */
  async #lines(): Promise<Glimpsed[]> {
    const lines = await fetchLatest(this.world.name, LATEST);
    const last = lines.at(-1);
    return lines.filter(({ conversationId }) => conversationId === last?.conversationId).map((line) => ofMessage(line, whenOf(line.createdAt)));
  }

  async #scenes(): Promise<Glimpsed[]> {
    const moves = await fetchScenes(this.world.name, 1);
    return moves.map(({ id, from, to, scene, characters, at }) => ({ id, by: from ?? to, text: scene, who: characters, when: whenOf(at) }));
  }

  /** Where listening in isn't allowed, each character is introduced with what they always say. */
  #sayings(): Glimpsed[] {
    const cast = casts.of(this.world.name)?.filter(({ origin, catchphrases }) => origin === 'world' && catchphrases.length > 0) ?? [];
    const round = cast.length > 0 ? this.#round++ : 0;
    return cast.map(({ slug, name, catchphrases, about }) => {
      const text = `“${catchphrases[round % catchphrases.length]}”\n${about ?? ''}`;
      return { id: slug, by: name, text, who: [name], when: 'saying' };
    });
  }
}

const whenOf = (time: string): Glimpsed['when'] => (Date.now() - Date.parse(time) < FRESH_MS ? 'now' : 'replay');
