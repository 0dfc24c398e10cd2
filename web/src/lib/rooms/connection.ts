// The WebSocket of a room, which comes back by itself.

import { CLOSED } from '../chat/frames';
import type { RoomFrame, SentFrame } from './frames';

const RETRY_MS_MIN = 500;
/** A server that was restarted keeps people at the table for 20 seconds: several attempts must fall within them. */
const RETRY_MS_MAX = 4_000;
/** A connection over which no answer has come by then is none, whatever the browser says. */
const ANSWER_MS_MAX = 10_000;

interface Listener {
  /** The order of the last line that is on the page; 0 where there is none. */
  after: () => number;
  onframe: (frame: RoomFrame) => void;
  /** It is tried again. */
  onlost: () => void;
  /** The server does not want to be asked again. */
  onend: (code: number) => void;
}

export class RoomConnection {
  #socket: WebSocket | null = null;
  #retryMs = RETRY_MS_MIN;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    readonly room: string,
    readonly listener: Listener,
  ) {
    this.#open();
  }

  close(): void {
    clearTimeout(this.#timer);
    const socket = this.#socket;
    this.#socket = null;
    socket?.close();
  }

  send(frame: SentFrame): void {
    if (this.#socket?.readyState !== WebSocket.OPEN) return;
    this.#socket.send(JSON.stringify(frame));
    // A line is always answered, by its echo or an error.
    if ('id' in frame) this.#after(ANSWER_MS_MAX, () => this.#retry());
  }

  #open(): void {
    const url = new URL(`/ws/rooms/${this.room}?stream=1&after=${this.listener.after()}`, location.href);
    url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
    const socket = new WebSocket(url);
    this.#socket = socket;
    socket.onmessage = ({ data }) => socket === this.#socket && this.#received(JSON.parse(data) as RoomFrame);
    socket.onclose = ({ code }) => socket === this.#socket && this.#closed(code);
    this.#after(ANSWER_MS_MAX, () => this.#retry());
  }

  #received(frame: RoomFrame): void {
    clearTimeout(this.#timer);
    if (frame.type === 'connection') this.#retryMs = RETRY_MS_MIN;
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

  #retry(): void {
    this.close();
    this.listener.onlost();
    this.#after(this.#retryMs, () => this.#open());
    this.#retryMs = Math.min(RETRY_MS_MAX, this.#retryMs * 2);
  }

  #after(ms: number, what: () => void): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(what, ms);
  }
}
