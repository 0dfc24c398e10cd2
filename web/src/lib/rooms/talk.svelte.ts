// The talk in one room as the page knows it: who is there, what was heard, and what is on its way.

import { isPassing, Refusal } from '../api/client';
import { CLOSED, REFUSALS } from '../chat/frames';
import { uuid } from '../uuid';
import { LINES_PAGE, type Member, ORDER_MAX, type Room, type RoomLine, rooms } from '../talks/rooms';
import { RoomConnection } from './connection';
import type { RoomFrame, SentFrame } from './frames';
import { merged } from './lines';
import { loadUnsent, saveUnsent, type UnsentLine } from './unsent';

const RETRY_MS = 2_000;
/** Characters who talk among themselves say their next line within this time, or have finished. */
const NEXT_LINE_MS_MAX = 5_000;

export class RoomTalk {
  state = $state<'connecting' | 'live' | 'lost' | 'ended'>('connecting');
  /** The code with which the server ended it for good. */
  ended = $state<number | null>(null);
  room = $state.raw<Room | null>(null);
  /** What this person heard, oldest first. */
  lines = $state.raw<readonly RoomLine[]>([]);
  hasEarlier = $state(false);
  /** Where help is to be had, by the id of the line that called for it. */
  help = $state.raw<Readonly<Record<string, string>>>({});
  unsent = $state.raw<readonly UnsentLine[]>([]);
  draft = $state('');
  /** The seats that the draft is to be whispered to; null where it is for the whole table. */
  whisper = $state.raw<readonly number[] | null>(null);
  /** The character who is at work on a line, and what there is of it. */
  typing = $state.raw<{ seat: number; from: string; text: string } | null>(null);
  /** Characters have just spoken among themselves, and may go on. */
  chatters = $state(false);
  /** Why an answer is late, missing or not the model's, for people. */
  trouble = $state<string | null>(null);
  /** What was refused, for people. */
  failure = $state<string | null>(null);
  /** This person has left the table, and stays away when a lost connection comes back. */
  #hasLeft = false;

  #connection: RoomConnection | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #chatterTimer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;
  /** The trouble is no more than a wait. */
  #isSlow = false;

  constructor(
    readonly id: string,
    readonly account: string,
  ) {
    const { draft, whisper, lines } = loadUnsent(account, id);
    this.draft = draft;
    this.whisper = whisper;
    this.unsent = lines;
    void this.#load();
  }

  get members(): readonly Member[] {
    return this.room?.members ?? [];
  }

  get you(): Member | null {
    return this.members.find(({ seat }) => seat === this.room?.you) ?? null;
  }

  get isAway(): boolean {
    return this.state === 'live' && this.you?.present === false;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#connection?.close();
  }

  /** Keeps what is not said yet for the next time that the room is opened in this tab. */
  save(): void {
    saveUnsent(this.account, this.id, { draft: this.draft, whisper: this.whisper, lines: this.unsent });
  }

  /** Says or whispers it, now or when the connection is back. */
  say(content: string): void {
    this.failure = this.trouble = null;
    this.#hasLeft = false;
    this.unsent = [...this.unsent, { id: uuid(), content, ...(this.whisper === null ? {} : { whisper: this.whisper }) }];
    if (this.unsent.length === 1) this.#sendFirst();
  }

  /** Has this person leave the table or come back; with `who`, the character of that seat. */
  setPresent(present: boolean, who?: number): void {
    if (who === undefined) this.#hasLeft = !present;
    this.#command({ type: present ? 'return' : 'leave', ...(who === undefined ? {} : { who }) });
  }

  stop(): void {
    this.chatters = false;
    this.#command({ type: 'stop' });
  }

  /** Puts a page of earlier lines before those that there are. */
  prepend(lines: readonly RoomLine[]): void {
    this.lines = merged(this.lines, lines);
    this.hasEarlier = lines.length === LINES_PAGE && lines[0]?.order !== 1;
  }

  async #load(): Promise<void> {
    try {
      const [room, lines] = await Promise.all([rooms.get(this.id), rooms.linesBefore(this.id, ORDER_MAX)]);
      if (this.#isClosed) return;
      this.room = room;
      this.prepend(lines);
      this.#connect();
    } catch (error) {
      if (this.#isClosed) return;
      if (isPassing(error)) {
        this.#lost();
        this.#timer = setTimeout(() => void this.#load(), RETRY_MS);
      } else {
        this.#end(error instanceof Refusal && error.status === 401 ? CLOSED.nobody : CLOSED.unknown);
      }
    }
  }

  #connect(): void {
    this.#connection = new RoomConnection(this.id, {
      // Only the connection tells where help is to be had: the first one goes over the lines on the page once more.
      after: () => (this.state === 'connecting' ? (this.lines[0]?.order ?? 1) - 1 : (this.lines.at(-1)?.order ?? 0)),
      onframe: (frame) => this.#take(frame),
      onlost: () => this.#lost(),
      onend: (code) => this.#end(code),
    });
  }

  #take(frame: RoomFrame): void {
    switch (frame.type) {
      case 'connection':
        this.state = 'live';
        this.#seat(frame.members);
        if (this.#hasLeft) this.setPresent(false);
        this.#sendFirst();
        break;
      case 'presence':
        this.#seat(frame.members);
        break;
      case 'echo':
      case 'ai_response':
        this.#heard(frame);
        break;
      case 'typing':
        this.typing = { seat: frame.seat, from: frame.from, text: '' };
        break;
      case 'delta': {
        const before = this.typing?.seat === frame.seat ? this.typing.text : '';
        this.typing = { seat: frame.seat, from: frame.from, text: before + frame.content };
        this.trouble = null;
        break;
      }
      case 'status':
        this.#isSlow = frame.state === 'slow';
        this.trouble = ['writing', 'stopped'].includes(frame.state) ? null : frame.message;
        if (frame.over) this.typing = null;
        break;
      case 'help':
        this.help = { ...this.help, [frame.answers]: frame.content };
        break;
      case 'error':
        this.#refused(frame);
    }
  }

  #seat(members: Member[]): void {
    if (this.room) this.room = { ...this.room, members };
    const isPresent = (seat: number | undefined): boolean => members.some((member) => member.seat === seat && member.present);
    // The end of that line will not be told.
    if (!isPresent(this.room?.you) || !isPresent(this.typing?.seat)) this.typing = null;
  }

  #heard(line: RoomLine): void {
    if (line.order > (this.lines.at(-1)?.order ?? 0)) this.#noteChatter(line);
    this.lines = merged(this.lines, [line]);
    if (line.seat === this.typing?.seat) this.typing = null;
    // What went wrong stays on the page beside a line that is a stand-in's, or half of one.
    if (line.role === 'ai' && (this.#isSlow || !(line.fallback || line.content.endsWith('…')))) this.trouble = null;
    const wasFirst = this.unsent[0]?.id === line.id;
    this.unsent = this.unsent.filter(({ id }) => id !== line.id);
    if (wasFirst) this.#sendFirst();
  }

  #noteChatter({ role, to }: RoomLine): void {
    this.chatters = role === 'ai' && !this.members.some((member) => member.role === 'user' && to.includes(member.name));
    clearTimeout(this.#chatterTimer);
    this.#chatterTimer = setTimeout(() => {
      this.chatters = false;
    }, NEXT_LINE_MS_MAX);
  }

  /** The next line follows when the server has this one, so that they keep their order and an error is about the first. */
  #sendFirst(): void {
    clearTimeout(this.#timer);
    const known = new Set(this.lines.map(({ id }) => id));
    this.unsent = this.unsent.filter(({ id }) => !known.has(id));
    const [line] = this.unsent;
    if (line && this.state === 'live') this.#connection?.send(line);
  }

  #command(frame: SentFrame): void {
    this.failure = this.trouble = null;
    this.#connection?.send(frame);
  }

  #refused({ code, message, retry_after }: Extract<RoomFrame, { type: 'error' }>): void {
    this.failure = REFUSALS[code] ?? message;
    const [line, ...others] = this.unsent;
    if (!line) return;
    if (typeof retry_after === 'number') {
      this.#timer = setTimeout(() => {
        this.failure = null;
        this.#sendFirst();
      }, retry_after * 1000);
      return;
    }
    this.unsent = others;
    this.draft = [line.content, this.draft].filter((part) => part !== '').join('\n');
    // A whisper that comes back to the box must not go out aloud with the next Enter.
    this.whisper = line.whisper ?? this.whisper;
    this.#sendFirst();
  }

  #lost(): void {
    this.state = 'lost';
    this.typing = null;
  }

  #end(code: number): void {
    this.close();
    this.ended = code;
    this.state = 'ended';
    if (code === CLOSED.nobody) return;
    // Where there is no room, nothing waits to be said in it.
    this.unsent = [];
    this.draft = '';
    this.whisper = null;
  }
}
