// The one connection for live events, shared by all views.

import { EVENTS, parse, type Happening } from './happening';

export type ConnectionState = 'idle' | 'connecting' | 'live' | 'lost' | 'asleep';
type Listener = (happenings: readonly Happening[]) => void;

/** The most events that are buffered. Beyond that, listeners are told to refetch. */
const WAITING_MAX = 5_000;
/** How often a hidden page is updated. */
const HIDDEN_EVERY_MS = 1_000;
/** The connection is closed once the page has been hidden this long. */
const HIDDEN_MS_MAX = 5 * 60_000;
const RETRY_MS_MIN = 1_000;
const RETRY_MS_MAX = 15_000;

class LiveEvents {
  /** Whether the page is up to date. */
  state = $state<ConnectionState>('idle');
  /** When the connection was lost. */
  lostAt = $state<number | null>(null);
  /** Incremented whenever events were lost for good, so that lists are refetched. */
  gaps = $state(0);

  #world: string | null = null;
  #source: EventSource | null = null;
  #cursor: string | null = null;
  #listeners = new Set<Listener>();
  #waiting: Happening[] = [];
  #overflown = false;
  #scheduled = false;
  #retryMs = RETRY_MS_MIN;
  #retry: ReturnType<typeof setTimeout> | undefined;
  #sleep: ReturnType<typeof setTimeout> | undefined;

  constructor() {
    document.addEventListener('visibilitychange', () => this.#seen(!document.hidden));
    addEventListener('online', () => this.#reopen());
    addEventListener('pagehide', () => this.#close());
    addEventListener('pageshow', (event) => event.persisted && this.#reopen());
  }

  /** Subscribes to this world's events. */
  follow(world: string): void {
    if (this.#world === world && this.#source) return;
    this.#world = world;
    this.#cursor = null;
    this.#waiting = [];
    this.#open();
  }

  /** Closes the connection when nobody is watching. */
  leave(): void {
    this.#close();
    clearTimeout(this.#sleep);
    this.#world = null;
    this.#waiting = [];
    this.state = 'idle';
  }

  /**
   * Calls `listener` with new events, at most once per frame. Returns a function that unsubscribes; the last listener
   * to do so closes the connection.
   */
  listen(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      // The next view may already be listening, or be about to.
      queueMicrotask(() => this.#listeners.size === 0 && this.leave());
    };
  }

  #open(): void {
    this.#close();
    if (this.#world === null) return;
    const query = new URLSearchParams({ world: this.#world });
    if (this.#cursor) query.set('after', this.#cursor);
    if (this.state !== 'lost') this.state = 'connecting';
    const source = new EventSource(`/api/events?${query}`);
    this.#source = source;
    source.onopen = () => this.#opened();
    source.onerror = () => this.#failed(source);
    for (const event of EVENTS) {
      source.addEventListener(event, (e: MessageEvent<string>) => this.#take(event, e));
    }
  }

  #opened(): void {
    this.state = 'live';
    this.lostAt = null;
    this.#retryMs = RETRY_MS_MIN;
    // The stream starts from now, so anything said since the lists were fetched is in neither.
    if (this.#cursor === null) this.gaps += 1;
  }

  #failed(source: EventSource): void {
    if (source !== this.#source) return;
    this.state = 'lost';
    this.lostAt ??= Date.now();
    // The browser reconnects by itself after a dropped connection, but gives up after a refusal.
    if (source.readyState !== EventSource.CLOSED) return;
    clearTimeout(this.#retry);
    this.#retry = setTimeout(() => {
      // A server that was given a new store does not know the cursor.
      if (this.#retryMs > 4 * RETRY_MS_MIN && this.#cursor !== null) {
        this.#cursor = null;
        this.gaps += 1;
      }
      this.#open();
    }, this.#retryMs);
    this.#retryMs = Math.min(RETRY_MS_MAX, this.#retryMs * 2);
  }

  #reopen(): void {
    if (this.#source?.readyState !== EventSource.OPEN) this.#open();
  }

  #close(): void {
    clearTimeout(this.#retry);
    this.#source?.close();
    this.#source = null;
  }

  #seen(visible: boolean): void {
    clearTimeout(this.#sleep);
    if (!visible) {
      this.#sleep = setTimeout(() => {
        this.#close();
        this.state = 'asleep';
      }, HIDDEN_MS_MAX);
    } else if (this.state === 'asleep') {
      this.#cursor = null;
      this.gaps += 1;
      this.#open();
    }
  }

  #take(event: string, e: MessageEvent<string>): void {
    if (e.lastEventId) this.#cursor = e.lastEventId;
    const happening = parse(event, e.data);
    if (!happening) return;
    if (this.#waiting.length >= WAITING_MAX) {
      this.#waiting = this.#waiting.slice(-WAITING_MAX / 2);
      this.#overflown = true;
    }
    this.#waiting.push(happening);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    const flush = (): void => this.#flush();
    if (document.hidden) setTimeout(flush, HIDDEN_EVERY_MS);
    else requestAnimationFrame(flush);
  }

  #flush(): void {
    this.#scheduled = false;
    const happenings = this.#waiting;
    this.#waiting = [];
    for (const listener of this.#listeners) listener(happenings);
    if (this.#overflown) {
      this.#overflown = false;
      this.gaps += 1;
    }
  }
}

export const events = new LiveEvents();
