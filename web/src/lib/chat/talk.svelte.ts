// One session with a character: the connection that comes back by itself, and what is said over it.

import { isPassing, Refusal } from '../api/client';
import { uuid } from '../uuid';
import { CLOSED, parse, REFUSALS, type ChatLine, type Command, type Frame } from './frames';
import { Lines } from './lines';
import type { Tray } from './tray';

/** `idle`: somebody only looks, and there is no connection and no session. */
export type ChatState = 'idle' | 'connecting' | 'live' | 'lost' | 'ended';

const RETRY_MS_MIN = 500;
const RETRY_MS_MAX = 10_000;
/** A connection over which nothing has come by then is none, whatever the browser says. */
const ANSWER_MS_MAX = 10_000;
/** `after` this line, which no session has, comes all that was said. */
const BEGINNING = '00000000-0000-0000-0000-000000000000';

/** Refusals that are about a command, not about a line that waits. */
const OF_COMMANDS = ['unknown_line', 'impossible'];

export class ChatTalk {
  state = $state<ChatState>('idle');
  lines = $state.raw<readonly ChatLine[]>([]);
  /** What is being written, and what was refused. */
  draft = $state('');
  /** The character looks for words. */
  typing = $state(false);
  /** The beginning of what the character says just now. */
  piece = $state('');
  /** The line that is being written anew or further, and what there is of it. */
  rewriting = $state.raw<{ line: string; text: string } | null>(null);
  /** Why the answer is late, missing or not the model's, for people. */
  trouble = $state<string | null>(null);
  /** The talk that was just begun from a line of this one. */
  branch = $state<string | null>(null);
  session = $state<string | null>(null);
  /** What the server calls the character. */
  name = $state<string | null>(null);
  /** The code of the server's last word, where it does not want to be asked again. */
  ended = $state<number | null>(null);
  /** What was refused, for people. */
  failure = $state<string | null>(null);

  #socket: WebSocket | null = null;
  #lines = new Lines();
  #retryMs = RETRY_MS_MIN;
  /** What is done unless something comes before: one thing at a time. */
  #next: ReturnType<typeof setTimeout> | undefined;
  /** Answers to earlier attempts are passed over. */
  #attempt = 0;
  #remembered: boolean;
  /** The trouble is no more than a wait. */
  #isSlow = false;

  /** `askLines` gives the lines of a session, oldest first. */
  constructor(
    readonly character: string,
    session: string | null,
    readonly tray: Tray,
    readonly askLines: (session: string) => Promise<ChatLine[]>,
  ) {
    const waiting = tray.find(character, session);
    for (const { id, text } of waiting?.lines ?? []) this.#lines.send(id, text);
    this.session = session ?? waiting?.session ?? null;
    this.#remembered = session === null;
    this.#show();
    if (this.session !== null || this.#lines.waiting.length > 0) this.sitDown();
  }

  /** Connects, which makes a session where there is none. */
  sitDown(): void {
    if (this.state !== 'idle') return;
    this.state = 'connecting';
    addEventListener('online', this.#open);
    void this.#open();
  }

  leave(): void {
    removeEventListener('online', this.#open);
    this.#drop();
  }

  /** Says it, now or when the connection is back. */
  say(text: string): void {
    this.failure = this.trouble = null;
    this.#lines.send(uuid(), text);
    this.#show();
    this.sitDown();
    if (this.#lines.waiting.length === 1) this.#tell();
  }

  /** The character is at work on a line. */
  get busy(): boolean {
    return this.typing || this.piece !== '' || this.rewriting !== null;
  }

  /** Sends a command; what comes of it is told to every tab. */
  command(command: Command): void {
    this.failure = this.trouble = null;
    if (this.state === 'live') this.#socket?.send(JSON.stringify(command));
  }

  /** Connects, in place of the connection that there was. */
  readonly #open = async (): Promise<void> => {
    this.#drop();
    if (this.state === 'live') this.state = 'lost';
    if (!(await this.#remember(this.#attempt))) return;
    const query = new URLSearchParams({ stream: '1', frames: '2' });
    if (this.session !== null) {
      query.set('session', this.session);
      query.set('after', this.#lines.lastSaid ?? BEGINNING);
    }
    const url = new URL(`/ws/${encodeURIComponent(this.character)}?${query}`, location.href);
    url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
    const socket = new WebSocket(url);
    this.#socket = socket;
    socket.onmessage = ({ data }) => socket === this.#socket && this.#take(parse(data));
    socket.onclose = ({ code }) => socket === this.#socket && this.#closed(code);
    this.#later(ANSWER_MS_MAX, () => this.#again());
  };

  /** Nothing is heard of the connection any more, and nothing awaited. */
  #drop(): void {
    clearTimeout(this.#next);
    this.#attempt += 1;
    const socket = this.#socket;
    this.#socket = null;
    socket?.close();
    // What becomes of that line is told to nobody who is away.
    if (this.rewriting !== null) this.#remembered = false;
    this.rewriting = null;
    this.#settle();
  }

  /** What was said before; false when it has to be asked for once more. */
  async #remember(attempt: number): Promise<boolean> {
    if (this.#remembered || this.session === null) return true;
    try {
      const lines = await this.askLines(this.session);
      if (attempt !== this.#attempt) return false;
      this.#lines.remember(lines);
      this.#remembered = true;
      this.#show();
      return true;
    } catch (error) {
      if (attempt !== this.#attempt) return false;
      if (isPassing(error)) this.#again();
      else this.#end(error instanceof Refusal && error.status === 401 ? CLOSED.nobody : CLOSED.unknown);
      return false;
    }
  }

  #take(frame: Frame | null): void {
    switch (frame?.what) {
      case 'connected':
        this.session = frame.session;
        this.name = frame.character;
        this.state = 'live';
        this.#retryMs = RETRY_MS_MIN;
        this.#show();
        this.#tell();
        break;
      case 'line': {
        const [first] = this.#lines.waiting;
        this.#lines.arrived(frame.line);
        if (frame.line.role === 'ai') this.#answered(frame.line);
        this.#show();
        if (frame.line.id === first?.id) this.#tell();
        break;
      }
      case 'typing':
        this.typing = true;
        break;
      case 'piece':
        this.piece += frame.text;
        this.trouble = null;
        break;
      case 'changed':
        this.#lines.changed(frame.line);
        if (this.rewriting?.line === frame.line.id) this.rewriting = null;
        if (this.#isSlow) this.trouble = null;
        this.#show();
        break;
      case 'rewriting': {
        const before = frame.continues ? this.lines.find(({ id }) => id === frame.line)?.text : undefined;
        this.rewriting = { line: frame.line, text: before === undefined ? '' : `${before} ` };
        break;
      }
      case 'rewritten':
        if (this.rewriting?.line === frame.line) this.rewriting = { line: frame.line, text: this.rewriting.text + frame.text };
        this.trouble = null;
        break;
      case 'status':
        this.#stands(frame);
        break;
      case 'branched':
        this.branch = frame.session;
        break;
      case 'help':
        this.#lines.help(frame.answers, frame.text);
        this.#show();
        break;
      case 'error':
        this.#refused(frame);
    }
  }

  /** Says the first line that waits. The next one follows when the server has it, so that they keep
   * their order and an error is always about the first. */
  #tell(): void {
    if (this.state !== 'live') return;
    clearTimeout(this.#next);
    const [line] = this.#lines.waiting;
    if (!line) return;
    this.#socket?.send(JSON.stringify({ id: line.id, content: line.text }));
    this.#later(ANSWER_MS_MAX, this.#open);
  }

  #refused({ code, text, retryAfterS }: Extract<Frame, { what: 'error' }>): void {
    this.failure = REFUSALS[code] ?? text;
    const [line] = this.#lines.waiting;
    if (!line || OF_COMMANDS.includes(code)) return;
    if (retryAfterS !== null) {
      this.#later(retryAfterS * 1000, () => {
        this.failure = null;
        this.#tell();
      });
      return;
    }
    this.#lines.giveUp(line.id);
    this.draft = [line.text, this.draft].filter((part) => part !== '').join('\n');
    this.#show();
    this.#tell();
  }

  #stands({ state, text, over }: Extract<Frame, { what: 'status' }>): void {
    this.#isSlow = state === 'slow';
    this.trouble = state === 'writing' || (state === 'stopped' && !over) ? null : text;
    if (state === 'writing' || state === 'stopped') this.typing = state === 'writing';
    if (!over) return;
    this.#settle();
    this.rewriting = null;
  }

  /** What went wrong stays on the page beside a line that is a stand-in's, or half of one. */
  #answered(line: ChatLine): void {
    this.#settle();
    if (this.#isSlow || !(line.fallback || line.text.endsWith('…'))) this.trouble = null;
  }

  #settle(): void {
    this.typing = false;
    this.piece = '';
  }

  #closed(code: number): void {
    if (Object.values<number>(CLOSED).includes(code)) this.#end(code);
    else this.#again();
  }

  #end(code: number): void {
    this.leave();
    this.ended = code;
    this.state = 'ended';
    // Where there is no talk, nothing waits to be said in it.
    if (code === CLOSED.unknown || code === CLOSED.gone) this.#keep([]);
  }

  #again(): void {
    this.#drop();
    this.state = 'lost';
    this.#later(this.#retryMs, this.#open);
    this.#retryMs = Math.min(RETRY_MS_MAX, this.#retryMs * 2);
  }

  #later(ms: number, what: () => unknown): void {
    clearTimeout(this.#next);
    this.#next = setTimeout(what, ms);
  }

  #show(): void {
    this.lines = this.#lines.all;
    this.#keep(this.#lines.waiting);
  }

  #keep(lines: readonly ChatLine[]): void {
    this.tray.keep({
      character: this.character,
      session: this.session,
      // Of one that is taken up again it is not known yet.
      begun: !this.#remembered || this.#lines.lastSaid !== null,
      lines: lines.map(({ id, text }) => ({ id, text })),
    });
  }
}
