// Presents what is said in a world, one conversation at a time and at reading speed.

import type { Speak } from '../voice/source';

interface Readable {
  id: string;
  text: string;
}

/** Lines of one conversation that are shown together in the column. */
export interface Passage<Line> {
  /** A conversation that was left and taken up again has several passages. */
  key: number;
  thread: string;
  lines: readonly Line[];
  /** Said earlier, and played again. */
  isReplay: boolean;
}

interface Options<Line> {
  /** Whether more may be said in this thread. */
  isOpen: (thread: string) => boolean;
  /** Whether the line is in a side thread, such as gossip. One conversation can cause many of them. */
  isSide?: (line: Line) => boolean;
  /** The most threads that can wait; a new one replaces the oldest side thread, or else the oldest of all. */
  threadsMax: number;
}

const MS_PER_WORD = 250;
/** The approximate number of characters per word in scripts without spaces. */
const CHARACTERS_PER_WORD = 6;
const LINE_MS_MIN = 1_400;
const LINE_MS_MAX = 12_000;
/** How long a conversation may be silent before a waiting one gets its turn. */
const PATIENCE_MS = 4_000;
/**
 * If more threads than this are waiting, the newest is read next, because the others are long out
 * of date. Side threads don't count, or they would overtake the conversation that they are about.
 */
const IN_ORDER_MAX = 4;
const SHOWN_MAX = 200;
const WAITING_MAX = 200;
const SEEN_MAX = 4_000;

export function readingMs(text: string): number {
  const words = Math.max(text.split(/\s+/).length, text.length / CHARACTERS_PER_WORD);
  return Math.min(LINE_MS_MAX, Math.max(LINE_MS_MIN, words * MS_PER_WORD));
}

export class Reader<Line extends Readable> {
  /** Oldest first. */
  passages = $state.raw<readonly Passage<Line>[]>([]);
  /** The line that is being read. */
  current = $state.raw<Line | null>(null);
  /** Lines that wait for their turn. */
  waiting = $state(0);

  #queues = new Map<string, Line[]>();
  #seen = new Set<string>();
  #thread: string | null = null;
  #replay: string | null = null;
  #keys = 0;
  #isHeld = false;
  #isPatient = false;
  #speak: Speak<Line> | null = null;
  #isSpeaking = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(readonly options: Options<Line>) {}

  /** Nothing is being read, and nothing waits. */
  get isIdle(): boolean {
    return this.current === null && this.waiting === 0;
  }

  /** The line has arrived, but has not been shown yet. */
  isWaiting(id: string): boolean {
    return this.waiting > 0 && [...this.#queues.values()].some((lines) => lines.some((line) => line.id === id));
  }

  /** Shows at once the lines that were said before the visitor arrived. */
  show(thread: string, lines: readonly Line[]): void {
    const fresh = lines.filter((line) => this.#isNew(line));
    if (fresh.length === 0) return;
    this.#thread = thread;
    this.#append(thread, fresh);
    this.#give(fresh.at(-1) ?? null, LINE_MS_MIN);
  }

  /**
   * Adds a line that was just said. If too much is waiting, a thread is accepted only if it `begins` with this line.
   */
  hear(thread: string, line: Line, begins: boolean): void {
    const isFollowed = thread === this.#thread || this.#queues.has(thread);
    const isFull = !isFollowed && this.#queues.size >= this.options.threadsMax;
    if ((isFull && !begins) || !this.#isNew(line)) return;
    if (isFull) this.#makeRoom();
    this.#endReplay();
    this.#queues.set(thread, [...(this.#queues.get(thread) ?? []), line].slice(-WAITING_MAX));
    this.#count();
    if (this.#timer === undefined || (this.#isPatient && thread === this.#thread)) this.#step();
  }

  /** Turns to this thread at once; `lines` are those said in it so far. */
  turnTo(thread: string, lines: readonly Line[] = []): void {
    this.#endReplay();
    const waiting = new Map((this.#queues.get(thread) ?? []).map((line) => [line.id, line]));
    const earlier = lines.filter((line) => waiting.delete(line.id) || this.#isNew(line));
    this.#queues.set(thread, [...earlier, ...waiting.values()].slice(-WAITING_MAX));
    this.#thread = thread;
    this.#isPatient = false;
    this.#count();
    this.#step();
  }

  /** Plays an earlier conversation, until anything is said live. */
  replay(thread: string, lines: readonly Line[]): void {
    this.#replay = thread;
    this.#thread = thread;
    this.#queues.set(thread, lines.filter((line) => this.#isNew(line)));
    this.#count();
    this.#step();
  }

  /** Shows all waiting lines. */
  catchUp(): void {
    let last: Line | null = null;
    const own = [...this.#queues].filter(([thread]) => thread === this.#thread);
    for (const [thread, lines] of new Map([...own, ...this.#queues])) {
      if (lines.length === 0) continue;
      this.#append(thread, lines);
      this.#thread = thread;
      last = lines.at(-1) ?? null;
    }
    this.#queues.clear();
    this.#count();
    this.#give(last, LINE_MS_MIN);
  }

  /** Pauses or resumes reading. No line is added while it is held. */
  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    if (!isHeld && this.#timer === undefined) this.#step();
  }

  /** While a line is read aloud, the next one waits. Lines that are shown at once are not read. */
  readAloudBy(speak: Speak<Line> | null): void {
    this.#speak = speak;
  }

  leave(): void {
    this.#isHeld = true;
    clearTimeout(this.#timer);
  }

  #isNew({ id }: Line): boolean {
    if (this.#seen.has(id)) return false;
    this.#seen.add(id);
    if (this.#seen.size > SEEN_MAX) this.#seen.delete(this.#seen.values().next().value ?? '');
    return true;
  }

  #isSide(thread: string): boolean {
    const first = this.#queues.get(thread)?.[0];
    return first !== undefined && this.options.isSide?.(first) === true;
  }

  #makeRoom(): void {
    const others = [...this.#queues.keys()].filter((thread) => thread !== this.#thread);
    this.#queues.delete(others.find((thread) => this.#isSide(thread)) ?? others[0] ?? '');
  }

  #endReplay(): void {
    if (this.#replay !== null) this.#queues.delete(this.#replay);
    this.#replay = null;
  }

  #count(): void {
    this.waiting = [...this.#queues.values()].reduce((sum, lines) => sum + lines.length, 0);
  }

  #step(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#isHeld || this.#isSpeaking) return;
    const own = this.#thread;
    if (own !== null && !this.#queues.get(own)?.length) {
      this.#queues.delete(own);
      if (!this.#isPatient && this.options.isOpen(own)) {
        this.#wait();
        return;
      }
    }
    const thread = own !== null && this.#queues.has(own) ? own : this.#next();
    const line = thread === null ? undefined : this.#queues.get(thread)?.shift();
    if (thread === null || line === undefined) {
      this.current = null;
      return;
    }
    this.#thread = thread;
    this.#append(thread, [line]);
    this.#count();
    this.#give(line, readingMs(line.text));

    this.#isSpeaking = this.#speak !== null;
    void this.#speak?.(line).then(() => {
      this.#isSpeaking = false;
      this.hold(this.#isHeld);
    });
  }

  #next(): string | null {
    const threads = [...this.#queues].filter(([, lines]) => lines.length > 0).map(([thread]) => thread);
    const isCrowded = threads.filter((thread) => !this.#isSide(thread)).length > IN_ORDER_MAX;
    return (isCrowded ? threads.at(-1) : threads[0]) ?? null;
  }

  #wait(): void {
    this.#give(this.current, PATIENCE_MS);
    this.#isPatient = true;
  }

  #give(line: Line | null, ms: number): void {
    this.current = line;
    this.#isPatient = false;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#step(), ms);
  }

  #append(thread: string, lines: readonly Line[]): void {
    const last = this.passages.at(-1);
    const passages =
      last?.thread === thread
        ? [...this.passages.slice(0, -1), { ...last, lines: [...last.lines, ...lines].slice(-SHOWN_MAX) }]
        : [...this.passages, { key: this.#keys++, thread, lines, isReplay: thread === this.#replay }];
    let shown = passages.reduce((sum, passage) => sum + passage.lines.length, 0);
    while (shown > SHOWN_MAX && passages.length > 1) shown -= passages.shift()?.lines.length ?? 0;
    this.passages = passages;
  }
}
