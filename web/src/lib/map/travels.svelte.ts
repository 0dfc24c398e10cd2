// Who is where in a world, who is on the way, and what happened there; live.

import { isPassing } from '../api/client';
import { describeError } from '../api/plain';
import { events } from '../live/events.svelte';
import type { Happening, Move } from '../live/happening';
import { Reader } from '../reading/reader.svelte';
import type { JoinTarget } from '../talks/target';
import { fetchScenes, look } from '../world/questions';
import { askPlaces, type Place } from './places';

/** A group travelling between two places (slugs). */
export interface Walk {
  id: string;
  from: string;
  to: string;
  who: readonly string[];
}

/** What happened as somebody set out. */
interface Told {
  id: string;
  text: string;
  move: Move;
}

const toldOf = (move: Move): Told => ({ id: move.id, text: move.scene, move });

/** Somebody at a place, or outside its door. */
export interface Guest {
  name: string;
  /** The place has not received them yet. */
  outside: boolean;
}

/** The most walks animated at once; any others arrive instantly. */
const WALKS_MAX = 24;
/** Scenes that are in the column on arrival. */
const SCENES_AT_FIRST = 4;
/** The minimum interval between list updates. */
const SHOW_EVERY_MS = 150;
/** No event reports a place's backlog, or whether it is up. */
const ASK_EVERY_MS = 4_000;
/** Moves that are known to have arrived, while their walks still play on the page. */
const ARRIVED_MAX = 500;

export class Travels {
  places = $state.raw<readonly Place[]>([]);
  /** Who is at each place, by slug. */
  at = $state.raw<ReadonlyMap<string, readonly Guest[]>>(new Map());
  walks = $state.raw<readonly Walk[]>([]);
  /** If more happens than can be read, scenes are skipped, and the parts of storylines last. */
  readonly reader = new Reader<Told>({ isOpen: () => false, isSide: ({ move }) => !move.storyline, threadsMax: 3 });
  ready = $state(false);
  error = $state<string | null>(null);

  /** Where each character is. */
  #where = new Map<string, { place: string; outside: boolean }>();
  #walks = new Map<string, Walk>();
  #arrived = new Set<string>();
  #moves = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #asking: ReturnType<typeof setInterval>;
  #stop: () => void;
  #gone = false;

  constructor(
    readonly world: string,
    /** The user prefers reduced motion. */
    readonly calm: () => boolean,
  ) {
    this.#stop = events.listen((happenings) => this.#take(happenings));
    events.follow(world);
    void this.load();
    void this.#arrive();
    this.#asking = setInterval(() => void this.load(), ASK_EVERY_MS);
  }

  /** Joining in at a place begins with the last scene that the user has read there. */
  joinTarget(place: string): JoinTarget {
    const scene = this.reader.passages.flatMap(({ lines }) => lines).findLast(({ move }) => move.fromSlug === place);
    return scene ? { world: this.world, place, scene: scene.move.id } : { world: this.world, place };
  }

  leave(): void {
    this.#gone = true;
    this.#stop();
    this.reader.leave();
    clearTimeout(this.#timer);
    clearInterval(this.#asking);
  }

  /** Fetches everybody's location. */
  async load(): Promise<void> {
    const before = this.#moves;
    try {
      const places = await askPlaces(this.world);
      if (this.#gone) return;
      this.places = places;
      // Events that arrived during the request are newer than its response.
      if (before === this.#moves || !this.ready) this.#settle(places);
      this.error = null;
      this.ready = true;
      this.#show();
    } catch (error) {
      if (this.#gone) return;
      if (!this.ready || !isPassing(error)) this.error = describeError(error);
    }
  }

  /** A walk has come to its end on the page. */
  ended(id: string): void {
    const walk = this.#walks.get(id);
    if (!walk) return;
    this.#walks.delete(id);
    const outside = !this.#arrived.has(id);
    for (const name of walk.who) this.#where.set(name, { place: walk.to, outside });
    this.#showSoon();
  }

  /**
   * Shows what happened last, and wakes a world in which nobody has set out. If either fails, the map is just quieter.
   */
  async #arrive(): Promise<void> {
    const [scenes] = await Promise.all([fetchScenes(this.world, SCENES_AT_FIRST).catch(() => []), look(this.world).catch(() => null)]);
    if (this.#gone) return;
    if (this.reader.passages.length === 0) for (const move of scenes.reverse()) this.reader.show(move.id, [toldOf(move)]);
    if (this.at.size === 0) await this.load();
  }

  #settle(places: readonly Place[]): void {
    const walking = new Set([...this.#walks.values()].flatMap(({ who }) => who));
    for (const { slug, characters, travelling } of places) {
      const coming = new Set(travelling);
      for (const name of characters) {
        if (!walking.has(name)) this.#where.set(name, { place: slug, outside: coming.has(name) });
      }
    }
  }

  #take(happenings: readonly Happening[]): void {
    let changed = false;
    for (const happening of happenings) {
      if (happening.what !== 'moved' || happening.move.world !== this.world) continue;
      changed = true;
      if (happening.move.state === 'arrived') this.#come(happening.move);
      else this.#go(happening.move);
    }
    if (changed) this.#showSoon();
  }

  #go(move: Move): void {
    if (move.scene) this.reader.hear(move.id, toldOf(move), true);
    if (move.fromSlug === null || move.characters.length === 0) return;
    this.#moves += 1;
    const walk = { id: move.id, from: move.fromSlug, to: move.toSlug, who: move.characters };
    // A character who leaves again before their last walk has finished on the page must not appear twice.
    for (const other of this.#walks.values()) {
      if (other.who.some((name) => walk.who.includes(name))) this.ended(other.id);
    }
    for (const name of walk.who) this.#where.delete(name);
    this.#walks.set(walk.id, walk);
    if (this.calm() || document.hidden || this.#walks.size > WALKS_MAX) this.ended(walk.id);
  }

  #come({ id, toSlug, characters }: Move): void {
    this.#arrived.add(id);
    if (this.#arrived.size > ARRIVED_MAX) this.#arrived.delete(this.#arrived.values().next().value ?? '');
    // A character who is still walking on the page arrives when the animation ends.
    if (this.#walks.has(id)) return;
    for (const name of characters) {
      if (this.#where.get(name)?.place === toSlug) this.#where.set(name, { place: toSlug, outside: false });
    }
  }

  #showSoon(): void {
    this.#timer ??= setTimeout(() => this.#show(), SHOW_EVERY_MS);
  }

  #show(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const at = new Map<string, Guest[]>();
    for (const [name, { place, outside }] of this.#where) {
      const here = at.get(place) ?? [];
      if (here.length === 0) at.set(place, here);
      here.push({ name, outside });
    }
    this.at = at;
    this.walks = [...this.#walks.values()];
  }
}
