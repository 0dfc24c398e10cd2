// The WebSocket of a talk, which reconnects automatically.

import { CLOSED, type Frame, parse, type SentFrame } from './frames';

const RETRY_MS_MIN = 500;
/**
 * A restarted server keeps people at the table for 20 seconds, so several attempts must fit in that
 * time.
 */
const RETRY_MS_MAX = 4_000;
/** If no answer arrives within this time, the connection is dead, whatever the browser says. */
const ANSWER_MS_MAX = 10_000;

interface Listener {
  /** Path and query of the next attempt. */
  address: () => string;
  onframe: (frame: Frame) => void;
  /** It is reconnecting. */
  onlost: () => void;
  /** The server has closed it for good. */
  onend: (code: number) => void;
}

export class Connection {
  #socket: WebSocket | null = null;
  /** The socket that is being replaced. */
  #former: WebSocket | null = null;
  #retryMs = RETRY_MS_MIN;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** The id of the line whose echo is awaited. */
  #awaited: string | null = null;

  constructor(readonly listener: Listener) {
    addEventListener('online', this.#retry);
    this.#open();
  }

  close(): void {
    removeEventListener('online', this.#retry);
    this.#drop();
  }

  /**
   * Reconnects. The old socket stays open until the new one is accepted, so that the person never
   * leaves the table.
   */
  renew(): void {
    this.#former?.close();
    this.#former = this.#socket;
    this.#open();
  }

  send(frame: SentFrame): void {
    if (this.#socket?.readyState !== WebSocket.OPEN) return;
    this.#socket.send(JSON.stringify(frame));
    if (!('id' in frame)) return;
    // A line is always answered, by its echo or an error.
    this.#awaited = frame.id;
    this.#after(ANSWER_MS_MAX, this.#retry);
  }

  #open(): void {
    const url = new URL(this.listener.address(), location.href);
    url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
    const socket = new WebSocket(url);
    this.#socket = socket;
    socket.onmessage = ({ data }) => socket === this.#socket && this.#received(parse(data));
    socket.onclose = ({ code }) => socket === this.#socket && this.#closed(code);
    this.#after(ANSWER_MS_MAX, this.#retry);
  }

  #drop(): void {
    clearTimeout(this.#timer);
    const socket = this.#socket;
    this.#socket = null;
    socket?.close();
    this.#former?.close();
  }

  #received(frame: Frame | null): void {
    if (frame === null) return;
    if (frame.type === 'connection') {
      this.#retryMs = RETRY_MS_MIN;
      this.#former?.close();
    }
    const isAwaited = frame.type === 'connection' || frame.type === 'error' || ('id' in frame && frame.id === this.#awaited);
    if (isAwaited) clearTimeout(this.#timer);
    this.listener.onframe(frame);
  }

  #closed(code: number): void {
    if (Object.values<number>(CLOSED).includes(code)) {
      this.close();
      this.listener.onend(code);
    } else {
      this.#retry();
    }
  }

  readonly #retry = (): void => {
    this.#drop();
    this.listener.onlost();
    this.#after(this.#retryMs, () => this.#open());
    this.#retryMs = Math.min(RETRY_MS_MAX, this.#retryMs * 2);
  };

  #after(ms: number, what: () => void): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(what, ms);
  }
}
