// A talk as the page knows it: what was heard, what is on its way, and what is being written. What differs between
// a chat for two and a room is in `chat.svelte.ts` and `room.svelte.ts`.

import { isPassing, Refusal } from '../api/client';
import { afterHelp, describeError } from '../api/plain';
import { withoutHidden } from '../markdown/tags';
import { uuid } from '../uuid';
import type { Speak } from '../voice/source';
import { Connection } from './connection';
import type { Details, DetailChanges } from './details';
import { CLOSED, type Command, type Frame, type PlayerValues, REFUSALS, type SentFrame, type UnsentLine } from './frames';
import { lineOf, merged, renewed, type TalkLine, updated, type WireLine, withMarks } from './lines';
import { LineMarks } from './marks.svelte';
import { type Overtakers, saidSince } from './overtaking';
import { acrossSeam } from './seam';

/** Lines fetched when a talk is opened, and per page after that. */
export const LINES_FIRST = 60;
export const LINES_PAGE = 200;
/** Every line comes before this order. */
export const ORDER_MAX = 2 ** 31 - 1;
const RETRY_MS = 2_000;
/** Error codes that refer to a command, not to an unsent line. */
const COMMAND_ERRORS = ['unknown_line', 'impossible', 'not_owner', 'out_of_bounds'];

/** The parts of a talk that the server doesn't have. */
export interface Unsent {
  draft: string;
  whisper: readonly number[] | null;
  lines: readonly UnsentLine[];
  overtakers?: Overtakers;
}

export type Action = Command['type'] | 'edit';

export abstract class Talk {
  /** `idle`: the user is only viewing, and there is no connection. */
  state = $state<'idle' | 'connecting' | 'live' | 'lost' | 'ended'>('idle');
  /** The code with which the server ended it for good. */
  ended = $state<number | null>(null);
  /** The latest lines have loaded. */
  isLoaded = $state(false);
  /** What this person heard, oldest first, without a gap up to the latest. */
  lines = $state.raw<readonly TalkLine[]>([]);
  hasEarlier = $state(false);
  unsent = $state.raw<readonly UnsentLine[]>([]);
  overtakers = $state.raw<Overtakers>({});
  draft = $state('');
  /** The seats that the draft is to be whispered to; null where it is said aloud. */
  whisper = $state.raw<readonly number[] | null>(null);
  /** The character who is writing a line, its text so far and, once there is some, the id of the line that it answers. */
  typing = $state.raw<{ seat: number | null; text: string; answers: string | null } | null>(null);
  /** The line that is being regenerated or continued, and its text so far. */
  rewriting = $state.raw<{ line: string; text: string; isAtSeam?: boolean } | null>(null);
  /** Why an answer is late, missing or not the model's, in words for the user. */
  trouble = $state<string | null>(null);
  /** The server's most exact code for that state, such as `slow` or `bad_key`. */
  troubleState = $state<string | null>(null);
  /** When the provider's daily quota returns, if that is the trouble. */
  quotaReturnsAt = $state<string | null>(null);
  /** What was refused, in words for the user. */
  failure = $state<string | null>(null);
  /** The URL of the talk that was just branched from a line of this one. */
  branch = $state<string | null>(null);
  /** The URL at which this talk continues, if it has moved. */
  moved = $state<string | null>(null);
  /** True in a world whose players only play, where nothing but speaking and reading is offered. */
  isOnlyPlayed = $state(false);
  /** The player's values, once the server has sent them over this connection. */
  values = $state.raw<PlayerValues | null>(null);
  /** Its world is closed, so its lines are loaded, but no connection is made. */
  isReadOnly = false;
  readonly marks: LineMarks = new LineMarks(this, (order, limit) => this.linesBefore(order, Math.min(limit, LINES_PAGE)));

  #connection: Connection | null = null;
  /**
   * The line whose answer was stopped partway. The stop may be reported before the partial answer
   * arrives.
   */
  #stoppedAnswers: string | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #earlier: Promise<void> | null = null;
  #isClosed = false;
  /** Another answer follows the one that is being written. */
  #isAnotherDue = false;
  /** A line changed while the current answer was being written, so that answer may be withheld when it arrives. */
  #isAnswerOutdated = false;
  #speak: Speak | null = null;

  /** Its address on the page. */
  abstract get path(): string;
  abstract get isOwner(): boolean;
  /** Null until they are known. */
  abstract get details(): Details | null;
  /** Changes its details. Only the owner may do this. */
  abstract change(changes: DetailChanges): Promise<void>;
  /** Gives a character a seat. `key` is a slug or an id. */
  abstract bring(key: string): Promise<void>;
  /** Replaces a line's text, also in the talk's branches unless they keep theirs. */
  abstract edit(line: TalkLine, text: string): Promise<void>;
  /** Lets the characters see a withheld line again. */
  abstract restoreLine(line: TalkLine): Promise<void>;
  /**
   * Reports that the latest alarm was false. The server resends its lines without the help note.
   */
  abstract dismissAlarm(): Promise<void>;
  /** Keeps what the server does not have, for the next time that the talk is opened in this tab. */
  abstract save(): void;
  /** The latest lines before this order, oldest first. */
  protected abstract linesBefore(order: number, limit: number): Promise<readonly WireLine[]>;
  /** Path and query of its WebSocket. */
  protected abstract address(): string;
  /** Whether this person has the right to do that with the line. */
  protected abstract permits(action: Action, line: TalkLine): boolean;
  /** Sees every frame before the shared handling does. */
  protected abstract notice(frame: Frame): void;

  /** A character is writing a line. */
  get isBusy(): boolean {
    return this.typing !== null || this.rewriting !== null;
  }

  get mayStop(): boolean {
    return this.isBusy;
  }

  get isFresh(): boolean {
    return this.lines.length === 0 && this.unsent.length === 0;
  }

  /** The talk has a line to continue from, and nothing else is in progress. */
  get mayGoOn(): boolean {
    return this.state === 'live' && !this.isBusy && this.whisper === null && this.unsent.length === 0 && this.lines.some(({ isDeleted }) => !isDeleted);
  }

  /** Whether this person may do that with the line. */
  allows(action: Action, line: TalkLine): boolean {
    return !this.isOnlyPlayed && this.permits(action, line) && (action !== 'continue' || (line.role === 'ai' && !line.isFallback));
  }

  mayRestore(line: TalkLine): boolean {
    const isForEditors = line.withheld === 'taken_back' || line.withheld === 'hidden' || line.withheld === 'filtered';
    return this.state !== 'ended' && !this.isOnlyPlayed && (line.withheld === 'removed' || (isForEditors && this.permits('edit', line)));
  }

  mayShare(line: TalkLine): boolean {
    const isTheirs = line.role === 'narrator' ? this.isOwner : this.permits('edit', line);
    return line.withheld === 'private' && this.state !== 'ended' && !this.isOnlyPlayed && isTheirs;
  }

  /** True while the latest help that the person was shown is for a medical emergency. */
  get isInEmergency(): boolean {
    return this.lines.findLast(({ help }) => help !== null)?.isEmergency === true;
  }

  /** Loads the latest lines, and connects. */
  open(): void {
    if (this.state !== 'idle') return;
    this.state = 'connecting';
    void this.#load();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#connection?.close();
    this.marks.close();
  }

  readAloudBy(speak: Speak | null): void {
    this.#speak = speak;
  }

  /** Makes a new name known in this talk: the server reads a person's name when they connect. */
  reintroduce(): void {
    if (!this.#isClosed) this.#connection?.renew();
  }

  /** Says or whispers it, now or when the connection is back. */
  say(content: string, seat?: number): void {
    this.failure = this.trouble = null;
    const aloud = seat === undefined ? this.addressing() : { to: [seat] };
    this.unsent = [...this.unsent, { id: uuid(), content, ...(this.whisper === null ? aloud : { whisper: this.whisper }) }];
    this.open();
    if (this.unsent.length === 1) this.#sendFirst();
  }

  /** Asks a character for a further line. */
  goOn(): void {
    this.send({ content: '', ...this.addressing() });
  }

  /** The result is sent to everybody present. */
  command(command: Command): void {
    this.send(command);
  }

  stop(): void {
    this.send({ type: 'stop' });
  }

  /** Prepends a page of earlier lines. */
  loadEarlier(): Promise<void> {
    this.#earlier ??= this.linesBefore(this.lines[0]?.order ?? ORDER_MAX, LINES_PAGE)
      .then((lines) => this.#prepend(lines, LINES_PAGE))
      .finally(() => {
        this.#earlier = null;
      });
    return this.#earlier;
  }

  /** Loads earlier lines until this one is there; without one, or where there is no such line, all of them. */
  async loadBackTo(line: string | null): Promise<void> {
    while (this.hasEarlier && !this.#isClosed && !this.lines.some(({ id }) => id === line)) await this.loadEarlier();
  }

  protected send(frame: SentFrame): void {
    this.failure = this.trouble = null;
    this.#connection?.send(frame);
  }

  /** The fields that tell the server who should answer a line that is said aloud. */
  protected addressing(): Pick<UnsentLine, 'to'> {
    return {};
  }

  /** Loads anything else that is needed before the talk is shown. */
  protected async prepare(): Promise<void> {}

  /**
   * The URL at which the talk continues after the server has closed it here, or null if there is
   * none.
   */
  protected async successor(): Promise<string | null> {
    return null;
  }

  protected restore(unsent: Unsent | null): void {
    if (!unsent) return;
    this.draft = unsent.draft;
    this.whisper = unsent.whisper;
    this.unsent = unsent.lines;
    this.overtakers = unsent.overtakers ?? this.overtakers;
  }

  /** The state to save, or null if there is nothing to save. */
  protected get toSave(): Unsent | null {
    const isEmpty = this.draft === '' && this.whisper === null && this.unsent.length === 0 && Object.keys(this.overtakers).length === 0;
    return isEmpty ? null : { draft: this.draft, whisper: this.whisper, lines: this.unsent, overtakers: this.overtakers };
  }

  #prepend(lines: readonly WireLine[], asked: number): void {
    this.lines = merged(this.lines, lines.map(lineOf));
    this.hasEarlier = lines.length === asked && lines[0]?.order !== 1;
  }

  async #load(): Promise<void> {
    try {
      const [lines] = await Promise.all([this.linesBefore(ORDER_MAX, LINES_FIRST), this.prepare()]);
      if (this.#isClosed) return;
      this.#prepend(lines, LINES_FIRST);
      this.#forgetHeard();
      this.isLoaded = true;
      if (this.isReadOnly) return await this.#end(CLOSED.unknown);
      this.#connection = new Connection({
        address: () => this.address(),
        onframe: (frame) => this.#take(frame),
        onlost: () => this.#lost(),
        onend: (code) => void this.#end(code),
      });
    } catch (error) {
      if (this.#isClosed) return;
      if (isPassing(error)) {
        this.#lost();
        this.#timer = setTimeout(() => void this.#load(), RETRY_MS);
      } else {
        await this.#end(error instanceof Refusal && error.status === 401 ? CLOSED.nobody : CLOSED.unknown);
      }
    }
  }

  #take(frame: Frame): void {
    this.notice(frame);
    switch (frame.type) {
      case 'connection':
        if (this.state === 'lost' && this.lines.length > 0) void this.#catchUp();
        if (this.state !== 'connecting') this.marks.invalidate();
        this.state = 'live';
        this.values = null;
        this.#sendFirst();
        break;
      case 'echo':
      case 'ai_response':
        this.#heard(lineOf(frame));
        break;
      case 'changed':
        if (this.rewriting?.line === frame.id) this.#readAloud(lineOf(frame));
        this.#changed(lineOf(frame));
        if (this.rewriting?.line === frame.id) this.rewriting = null;
        if (this.troubleState === 'slow') this.trouble = null;
        break;
      case 'outdated':
        void this.#catchUp();
        // A newly shared story comes before all loaded lines. If fetching it fails, let the user
        // request it again.
        if (!this.hasEarlier && this.lines[0]?.order !== 1) {
          this.loadEarlier().catch(() => {
            this.hasEarlier = true;
          });
        }
        break;
      case 'typing':
      case 'delta':
      case 'rewriting':
      case 'rewrite_delta':
        this.#writes(frame);
        break;
      case 'status':
        this.troubleState = frame.cause ?? frame.state;
        this.quotaReturnsAt = frame.quota_returns_at ?? null;
        this.trouble = frame.state === 'writing' || (frame.state === 'stopped' && !this.tellsStop(frame.over)) ? null : frame.message;
        if (frame.over) {
          this.#stoppedAnswers = this.typing?.text ? this.typing.answers : null;
          this.#stopsWriting();
        }
        break;
      case 'help':
        this.lines = this.lines.map((line) => (line.id === frame.answers ? { ...line, help: frame.content, isEmergency: frame.emergency === true } : line));
        this.marks.invalidate();
        break;
      case 'values':
        this.values = frame.values;
        break;
      case 'error':
        this.#refused(frame);
    }
  }

  /**
   * Whether to report a stop, because it leaves a line unanswered and the user should be offered a
   * retry.
   */
  protected tellsStop(_isOver: boolean): boolean {
    return false;
  }

  #writes(frame: Extract<Frame, { type: 'typing' | 'delta' | 'rewriting' | 'rewrite_delta' }>): void {
    if ('content' in frame) this.trouble = null;
    if (frame.type === 'rewriting') {
      const before = frame.continues ? this.lines.find(({ id }) => id === frame.line)?.text : undefined;
      this.rewriting = { line: frame.line, text: before ?? '', isAtSeam: before !== undefined };
    } else if (frame.type === 'rewrite_delta') {
      if (this.rewriting?.line !== frame.line) return;
      const { line, text, isAtSeam } = this.rewriting;
      this.rewriting = { line, text: isAtSeam ? acrossSeam(text, frame.content) : text + frame.content };
    } else if (frame.type === 'delta') {
      const { seat = null, answers = null, content } = frame;
      const before = this.typing?.seat === seat && this.typing.answers === answers ? this.typing.text : '';
      this.typing = { seat, text: before + content, answers };
    } else if (frame.seat === undefined && this.typing?.text) {
      // A chat sends `typing` for every line, even one that will be answered only after the current
      // answer.
      this.#isAnotherDue = true;
    } else {
      this.#isAnotherDue = false;
      this.typing = { seat: frame.seat ?? null, text: '', answers: null };
    }
  }

  /**
   * Refetches the loaded lines. No frame reports changes made while the connection was lost, or
   * lines that were removed.
   */
  async #catchUp(): Promise<void> {
    const from = this.lines[0]?.order ?? 1;
    const through = this.lines.at(-1)?.order ?? 0;
    const fresh: WireLine[] = [];
    for (let before = through + 1; before > from; ) {
      const asked = Math.min(before - from, LINES_PAGE);
      const page = await this.linesBefore(before, asked).catch(() => null);
      if (page === null) return;
      fresh.unshift(...page);
      before = page.length < asked ? from : (page[0]?.order ?? from);
    }
    this.lines = renewed(this.lines, fresh.map(lineOf), from, through);
  }

  /** A frame has no marks, so the line keeps its own until they have been read again. */
  #changed(line: TalkLine): void {
    const before = this.lines.find(({ id }) => id === line.id);
    if (before) this.lines = updated(this.lines, [withMarks(line, before)]);
    this.marks.invalidate(before?.text === line.text ? undefined : line.order);
    this.#isAnswerOutdated = this.typing !== null;
  }

  #heard(line: TalkLine): void {
    const wasFirst = this.unsent[0]?.id === line.id;
    if (!this.lines.some(({ id }) => id === line.id)) {
      if (line.role === 'ai') this.#answered(line);
      this.#readAloud(line);
      this.lines = merged(this.lines, [line]);
      this.marks.include(line.id);
    }
    if (wasFirst) this.#sendFirst();
    else this.#forgetHeard();
  }

  /** Of an answer that was continued, only the new part is read. */
  #readAloud({ id, role, text: source, seating }: TalkLine): void {
    if (this.#speak === null || role !== 'ai') return;
    // The new part may begin in the middle of a comment.
    const text = withoutHidden(source);
    const before = withoutHidden(this.lines.find((line) => line.id === id)?.text ?? '');
    const isContinued = text.length > before.length && text.startsWith(before);
    void this.#speak({ from: seating?.from ?? null, text: isContinued ? text.slice(before.length) : text });
  }

  #answered(line: TalkLine): void {
    const typing = (line.seating?.seat ?? null) === this.typing?.seat ? this.typing : null;
    const later = saidSince(this.lines, typing ? typing.answers : this.#stoppedAnswers);
    if (later.length > 0) this.overtakers = { ...this.overtakers, ...Object.fromEntries(later.map(({ id }) => [id, line.order])) };
    this.#stoppedAnswers = null;
    // In a story, the answer to an alarming line gets that line's mark.
    const followsAlarm = this.lines.findLast(({ role }) => role === 'user')?.help != null;
    if (this.#isAnswerOutdated || followsAlarm) this.marks.invalidate();
    this.#isAnswerOutdated = false;
    if (typing) {
      this.typing = this.#isAnotherDue ? { seat: null, text: '', answers: null } : null;
      this.#isAnotherDue = false;
    }
    // Keep showing the problem if the line is a fallback or was cut off.
    if (this.troubleState === 'slow' || !(line.isFallback || this.troubleState === 'cut_off' || line.text.endsWith('…'))) this.trouble = null;
  }

  #forgetHeard(): void {
    const left = this.unsent.filter((unsent) => !this.lines.some(({ id }) => id === unsent.id));
    if (left.length < this.unsent.length) this.unsent = left;
  }

  /**
   * Sends the first unsent line. Lines go one at a time, so that they stay in order and an error
   * always refers to the first.
   */
  #sendFirst(): void {
    this.#forgetHeard();
    if (this.state !== 'live') return;
    clearTimeout(this.#timer);
    const [line] = this.unsent;
    if (line) this.#connection?.send(line);
  }

  #refused({ code, message, retry_after, help }: Extract<Frame, { type: 'error' }>): void {
    const refusal = new Refusal(code, 400, message, help);
    const words = REFUSALS[code];
    this.failure = words === undefined ? describeError(refusal) : afterHelp(refusal, words);
    const [line, ...others] = this.unsent;
    if (!line || COMMAND_ERRORS.includes(code)) return;
    if (typeof retry_after === 'number') {
      this.#timer = setTimeout(() => {
        this.failure = null;
        this.#sendFirst();
      }, retry_after * 1000);
      return;
    }
    this.unsent = others;
    this.draft = [line.content, this.draft].filter((part) => part !== '').join('\n');
    // A rejected whisper returns to the text box, and must not be sent aloud by the next Enter.
    this.whisper = line.whisper ?? this.whisper;
    this.#sendFirst();
  }

  #stopsWriting(): void {
    this.typing = this.rewriting = null;
    this.#isAnotherDue = false;
  }

  #lost(): void {
    this.state = 'lost';
    this.#stopsWriting();
  }

  async #end(code: number): Promise<void> {
    this.close();
    const successor = code === CLOSED.nobody ? null : await this.successor();
    if (successor !== null) {
      this.moved = successor;
      return;
    }
    this.ended = code;
    this.state = 'ended';
    this.#stopsWriting();
    // If the talk doesn't exist, drop the lines waiting to be sent.
    if (code !== CLOSED.nobody) this.restore({ draft: '', whisper: null, lines: [] });
  }
}
