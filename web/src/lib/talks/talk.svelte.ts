// A talk as the page knows it: who is in it, what was heard, what is on its way, and what is being written. A chat is a
// room with a mark, and is created by its first line or by the first choice of its owner.

import { isPassing, Refusal } from '../api/client';
import { afterHelp, describeError } from '../api/plain';
import { withoutHidden } from '../markdown/tags';
import { to } from '../route';
import { uuid } from '../uuid';
import type { Speak } from '../voice/source';
import { keepsApart } from './apart';
import { chats } from './chats';
import { Connection } from './connection';
import type { DetailChanges } from './details';
import { CLOSED, type Command, type Frame, type PlayerValues, REFUSALS, type SentFrame, type UnsentLine } from './frames';
import { lineOf, merged, renamed, renewed, type TalkLine, updated, type WireLine, withMarks } from './lines';
import { LineMarks } from './marks.svelte';
import { type Overtakers, saidSince } from './overtaking';
import { invitationLinks, type Member, partnerOf, type Room, rooms } from './rooms';
import { acrossSeam } from './seam';
import { UnsentStore } from './unsent';

/** Lines fetched when a talk is opened, and per page after that. */
export const LINES_FIRST = 60;
export const LINES_PAGE = 200;
/** Every line comes before this order. */
export const ORDER_MAX = 2 ** 31 - 1;
const RETRY_MS = 2_000;
/** Characters who talk among themselves say their next line within this time, or have finished. */
const NEXT_LINE_MS_MAX = 5_000;
/** Error codes that refer to a command, not to an unsent line. */
const COMMAND_ERRORS = ['unknown_line', 'impossible', 'not_owner', 'out_of_bounds'];

export type Action = Command['type'] | 'edit';

/** A talk that is not a chat, once it has loaded. */
export type Table = Talk & { readonly id: string; room: Room };

export class Talk {
  /** Null for a chat that has not begun. */
  id = $state<string | null>(null);
  /** Its members and options, or null until they have loaded. */
  room = $state.raw<Room | null>(null);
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
  typing = $state.raw<{ seat: number; text: string; answers: string | null } | null>(null);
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
  /** Its owner has just made it a table on this page, and has said nothing since. */
  wasChat = $state(false);
  /** The seat of the character whom this person has chosen to answer their next line; null leaves it to the server. */
  answerer = $state<number | null>(null);
  /** True in a world whose players only play, where nothing but speaking and reading is offered. */
  isOnlyPlayed = $state(false);
  /** The player's values, once the server has sent them over this connection. */
  values = $state.raw<PlayerValues | null>(null);
  readonly marks: LineMarks = new LineMarks(this, (order, limit) => this.#linesBefore(order, Math.min(limit, LINES_PAGE)));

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
  /** Characters have just spoken among themselves, and may go on. */
  #chatters = $state(false);
  #chatterTimer: ReturnType<typeof setTimeout> | undefined;
  /** This person has left the table, and stays away when a lost connection comes back. */
  #hasLeft = false;
  /** The pending request that creates the chat. */
  #beginning: Promise<string> | null = null;
  /** The latest request that changes `room`. It never rejects. */
  #changing: Promise<unknown> | null = null;
  readonly #askedCharacter: string | null;
  readonly #store: UnsentStore;

  /** `character` and `id` are the ids in the page's URL, which has at least one of them. */
  constructor(
    readonly account: string,
    character: string | null,
    id: string | null,
  ) {
    this.#askedCharacter = character;
    this.#store = new UnsentStore(account, character, id);
    this.id = this.#store.id;

    const { draft = '', whisper = null, lines = [], overtakers = {} } = this.#store.found ?? {};
    [this.draft, this.whisper, this.unsent, this.overtakers] = [draft, whisper, lines, overtakers];
    if (this.id !== null || lines.length > 0) this.#open();
  }

  /** The id of the character whom a chat is with; null at a table. */
  get character(): string | null {
    return this.room === null ? this.#askedCharacter : (partnerOf(this.room)?.character_id ?? null);
  }

  get isChat(): boolean {
    return this.character !== null;
  }

  get table(): Table | null {
    return this.room === null || this.isChat ? null : (this as Table);
  }

  /** Its address on the page. */
  get path(): string {
    return this.character === null ? to.room(this.id ?? '') : to.chatWith(this.character, this.id);
  }

  get isOwner(): boolean {
    return this.room?.is_owner ?? this.isChat;
  }

  get members(): readonly Member[] {
    return this.room?.members ?? [];
  }

  get you(): Member | null {
    return this.memberAt(this.room?.you) ?? null;
  }

  /** The characters who can be chosen to answer. With only one other member there is no choice. */
  get answerers(): readonly Member[] {
    return this.members.length > 2 ? this.members.filter(({ role, present }) => role === 'ai' && present) : [];
  }

  get isAway(): boolean {
    return this.state === 'live' && this.table?.you?.present === false;
  }

  /** A character is writing a line. */
  get isBusy(): boolean {
    return this.typing !== null || this.rewriting !== null;
  }

  get mayStop(): boolean {
    return this.isBusy || this.#chatters;
  }

  get isFresh(): boolean {
    return this.lines.length === 0 && this.unsent.length === 0;
  }

  /** The talk has a line to continue from, and nothing else is in progress. */
  get mayGoOn(): boolean {
    return this.state === 'live' && !this.isBusy && !this.isAway && this.whisper === null && this.unsent.length === 0 && this.lines.some(({ isDeleted }) => !isDeleted);
  }

  memberAt(seat: number | null | undefined): Member | undefined {
    return this.members.find((member) => member.seat === seat);
  }

  /** Whether this person may do that with the line. */
  allows(action: Action, line: TalkLine): boolean {
    return !this.isOnlyPlayed && this.#permits(action, line) && (action !== 'continue' || (line.role === 'ai' && !line.isFallback));
  }

  mayRestore(line: TalkLine): boolean {
    const isForEditors = line.withheld === 'taken_back' || line.withheld === 'hidden' || line.withheld === 'filtered';
    return this.state !== 'ended' && !this.isOnlyPlayed && (line.withheld === 'removed' || (isForEditors && this.#permits('edit', line)));
  }

  mayShare(line: TalkLine): boolean {
    const isTheirs = line.role === 'narrator' ? this.isOwner : this.#permits('edit', line);
    return line.withheld === 'private' && this.state !== 'ended' && !this.isOnlyPlayed && isTheirs;
  }

  /** True while the latest help that the person was shown is for a medical emergency. */
  get isInEmergency(): boolean {
    return this.lines.findLast(({ help }) => help !== null)?.isEmergency === true;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#connection?.close();
    this.marks.close();
  }

  /** Keeps what the server does not have, for the next time that the talk is opened in this tab. */
  save(): void {
    const { draft, whisper, unsent: lines, overtakers } = this;
    const isListed = this.lines.length > 0 || (this.room !== null && !this.room.untouched);
    this.#store.save(this.id, isListed, { draft, whisper, lines, overtakers });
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
    this.#hasLeft = this.wasChat = false;
    const aloud = seat === undefined ? this.#addressing() : { to: [seat] };
    this.unsent = [...this.unsent, { id: uuid(), content, ...(this.whisper === null ? aloud : { whisper: this.whisper }) }];
    this.#open();
    if (this.unsent.length === 1) this.#sendFirst();
  }

  /** Asks a character for a further line. */
  goOn(): void {
    this.#send({ content: '', ...this.#addressing() });
  }

  /** The result is sent to everybody present. */
  command(command: Command): void {
    this.#send(command);
  }

  stop(): void {
    this.#chatters = false;
    this.#send({ type: 'stop' });
  }

  /** Makes this person leave the table or come back; with `who`, the character in that seat instead. */
  setPresent(present: boolean, who?: number): void {
    if (who === undefined) this.#hasLeft = !present;
    this.#send({ type: present ? 'return' : 'leave', ...(who === undefined ? {} : { who }) });
  }

  /** Only the owner may change anything but their own persona. */
  async change(changes: DetailChanges): Promise<void> {
    await this.#changeRoom((id) => rooms.change(id, changes));
    this.marks.invalidate();
  }

  /** Gives a character a seat, which makes a chat a table. `key` is a slug or an id. */
  bring(key: string): Promise<void> {
    return this.#changeRoom((id) => rooms.addCharacter(id, key));
  }

  /** Makes a chat a table with an invitation link. */
  invite(): Promise<void> {
    return this.#changeRoom(rooms.renewInvitation);
  }

  /** Takes a member's seat away. Removing a person also ends the invitation. */
  async remove({ seat, role }: Member): Promise<void> {
    const id = await this.#begun();
    await rooms.removeMember(id, seat);
    if (role !== 'user') return;
    invitationLinks.delete(id);
    if (this.room) this.room = { ...this.room, has_invitation: false };
  }

  /** Begins a chat that is going to be kept apart, since only then does it have its own notebook. */
  async prepareNotebook(): Promise<void> {
    if (this.character !== null && keepsApart(this.account, this.character)) await this.#begun();
  }

  /** Replaces a line's text, also in the talk's branches unless they keep theirs. */
  async edit(line: TalkLine, text: string): Promise<void> {
    await rooms.edit(await this.#begun(), line.id, text);
  }

  /** Lets the characters see a withheld line again. */
  async restoreLine(line: TalkLine): Promise<void> {
    await rooms.restore(await this.#begun(), line.id);
  }

  async shareLine(line: TalkLine): Promise<void> {
    await rooms.shareLine(await this.#begun(), line.id);
    this.marks.invalidate();
  }

  /** Reports that the latest alarm was false. The server resends its lines without the help note. */
  async dismissAlarm(): Promise<void> {
    if (this.id !== null) await rooms.dismissAlarm(this.id);
  }

  /** Reads the room again, for what no frame reports. If that fails, the page keeps what it has. */
  async refresh(): Promise<void> {
    if (this.room === null) return;
    await this.#readRoom(this.room.id).catch(() => undefined);
    if (this.room.world_closed && !this.#isClosed) this.#end(CLOSED.unknown);
  }

  /** Prepends a page of earlier lines. */
  loadEarlier(): Promise<void> {
    this.#earlier ??= this.#linesBefore(this.lines[0]?.order ?? ORDER_MAX, LINES_PAGE)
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

  #send(frame: SentFrame): void {
    this.failure = this.trouble = null;
    this.#connection?.send(frame);
  }

  /** The fields that tell the server who should answer a line that is said aloud. */
  #addressing(): Pick<UnsentLine, 'to'> {
    return this.answerer === null ? {} : { to: [this.answerer] };
  }

  /** Whether this person has the right to do that with the line. */
  #permits(action: Action, line: TalkLine): boolean {
    if (action === 'branch' || this.isChat) return true;
    if (line.role === 'user') return line.seating.seat === this.room?.you && action !== 'regenerate';
    // People other than the owner may change the answers to their own lines.
    return this.isOwner || this.lines.findLast(({ order, role }) => order < line.order && role === 'user')?.seating.seat === this.room?.you;
  }

  /** Returns the talk's id. A chat that has none yet is created and opened. */
  async #begun(): Promise<string> {
    if (this.id !== null) return this.id;
    this.#beginning ??= this.#begin(this.#askedCharacter ?? '').finally(() => {
      this.#beginning = null;
    });
    return this.#beginning;
  }

  async #begin(character: string): Promise<string> {
    const { id } = await chats.begin({ character, separate: keepsApart(this.account, character) ?? false, welcome: true });
    this.id = id;
    this.isLoaded = true;
    this.#open();
    return id;
  }

  async #changeRoom(request: (id: string) => Promise<Room>): Promise<void> {
    const changed = request(await this.#begun()).then((room) => {
      if (this.isChat && !room.chat) this.wasChat = true;
      this.#keepRoom(room);
    });
    this.#changing = changed.catch(() => undefined);
    await changed;
  }

  /** A read that overlaps a change may be older than that change's response, so it is repeated. */
  async #readRoom(id: string): Promise<void> {
    const changing = this.#changing;
    await changing;
    const room = await rooms.get(id);
    if (changing === this.#changing) this.#keepRoom(room);
    else await this.#readRoom(id);
  }

  #keepRoom(room: Room): void {
    // The members that the connection has reported are more up to date.
    this.room = this.state === 'live' && this.room ? { ...room, members: this.room.members } : room;
  }

  /** The latest lines before this order, oldest first. */
  async #linesBefore(order: number, limit: number): Promise<readonly WireLine[]> {
    return this.id === null ? [] : rooms.linesBefore(this.id, order, limit);
  }

  #prepend(lines: readonly WireLine[], asked: number): void {
    this.lines = merged(this.lines, lines.map(lineOf));
    this.hasEarlier = lines.length === asked && lines[0]?.order !== 1;
  }

  /** Loads the latest lines, and connects. */
  #open(): void {
    if (this.state !== 'idle') return;
    this.state = 'connecting';
    void this.#load();
  }

  async #load(): Promise<void> {
    try {
      const id = await this.#begun();
      const [lines] = await Promise.all([this.#linesBefore(ORDER_MAX, LINES_FIRST), this.#readRoom(id)]);
      if (this.#isClosed) return;

      this.#prepend(lines, LINES_FIRST);
      this.#forgetHeard();
      this.isLoaded = true;
      if (this.room?.world_closed) return this.#end(CLOSED.unknown);

      this.#connection = new Connection({
        address: () => `/ws/rooms/${id}?stream=1&after=${this.lines.at(-1)?.order ?? 0}`,
        onframe: (frame) => this.#take(frame),
        onlost: () => this.#lost(),
        onend: (code) => this.#end(code),
      });
    } catch (error) {
      if (!this.#isClosed) this.#failedToLoad(error);
    }
  }

  #failedToLoad(error: unknown): void {
    const { status = 0, code = '' } = error instanceof Refusal ? error : {};
    if (isPassing(error)) {
      this.#lost();
      this.#timer = setTimeout(() => void this.#load(), RETRY_MS);
    } else if (code === 'storage_full') {
      // The chat could not be created, so its first lines return to the text box.
      this.failure = describeError(error);
      this.#returnToDraft(this.unsent.length);
      this.state = 'idle';
    } else {
      this.#end(status === 401 ? CLOSED.nobody : status === 403 ? CLOSED.forbidden : CLOSED.unknown);
    }
  }

  #take(frame: Frame): void {
    switch (frame.type) {
      case 'connection':
        this.#connected(frame.members);
        break;
      case 'presence':
        this.#seat(frame.members);
        // This frame is the only sign that a chat has become a table.
        if (this.isChat) void this.refresh();
        break;
      case 'branched':
        this.branch = this.character === null ? to.room(frame.branch) : to.chatWith(this.character, frame.branch);
        break;
      case 'echo':
      case 'ai_response':
        this.#noteChatter(frame);
        this.#heard(lineOf(frame));
        break;
      case 'changed':
        if (this.rewriting?.line === frame.id) this.#readAloud(lineOf(frame));
        this.#changed(lineOf(frame));
        if (this.rewriting?.line === frame.id) this.rewriting = null;
        if (this.troubleState === 'slow') this.trouble = null;
        break;
      case 'outdated':
        void this.refresh();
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
        this.#noteStatus(frame);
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

  #connected(members: Member[]): void {
    this.#seat(members);
    if (this.#hasLeft) this.setPresent(false);
    if (this.state === 'lost') {
      void this.refresh();
      if (this.lines.length > 0) void this.#catchUp();
    }

    this.state = 'live';
    this.values = null;
    this.#sendFirst();
  }

  #seat(members: Member[]): void {
    this.lines = renamed(this.lines, this.members, members);
    // Only the server knows whether a new name applies to earlier lines, and what is kept from those who are here now.
    this.marks.invalidate();
    const isAlone = members.filter(({ role }) => role === 'user').length < 2;
    if (this.room) this.room = { ...this.room, members, solo_story: this.room.solo_story === true && isAlone };
    if (!this.answerers.some(({ seat }) => seat === this.answerer)) this.answerer = null;
    // The end of that line will never arrive.
    if (!this.you?.present || !this.memberAt(this.typing?.seat)?.present) this.typing = null;
  }

  #noteChatter({ order, role, to }: WireLine): void {
    if (this.isChat || order <= (this.lines.at(-1)?.order ?? 0)) return;
    this.#chatters = role === 'ai' && !this.members.some((member) => member.role === 'user' && to.includes(member.name));
    clearTimeout(this.#chatterTimer);
    this.#chatterTimer = setTimeout(() => {
      this.#chatters = false;
    }, NEXT_LINE_MS_MAX);
  }

  #noteStatus({ state, cause, quota_returns_at, message, over }: Extract<Frame, { type: 'status' }>): void {
    const partner = this.room && partnerOf(this.room);
    if (partner && state === 'writing' && this.rewriting === null) this.typing ??= { seat: partner.seat, text: '', answers: null };
    if (partner && state === 'stopped' && this.typing?.text === '') this.typing = null;

    // A stop is reported if it leaves a chat's line unanswered, so that the user is offered a retry.
    const isSilent = state === 'writing' || (state === 'stopped' && !(over && this.isChat));
    this.trouble = isSilent ? null : message;
    this.troubleState = cause ?? state;
    this.quotaReturnsAt = quota_returns_at ?? null;

    if (over) {
      this.#stoppedAnswers = this.typing?.text ? this.typing.answers : null;
      this.#stopsWriting();
    }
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
      const { seat, answers, content } = frame;
      const before = this.typing?.seat === seat && this.typing.answers === answers ? this.typing.text : '';
      this.typing = { seat, text: before + content, answers };
    } else if (this.isChat && this.typing?.text) {
      // A chat sends `typing` for every line, even one that will be answered only after the current
      // answer.
      this.#isAnotherDue = true;
    } else {
      this.#isAnotherDue = false;
      this.typing = { seat: frame.seat, text: '', answers: null };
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
      const page = await this.#linesBefore(before, asked).catch(() => null);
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
    void this.#speak({ from: seating.from, text: isContinued ? text.slice(before.length) : text });
  }

  #answered(line: TalkLine): void {
    const typing = line.seating.seat === this.typing?.seat ? this.typing : null;
    const later = saidSince(this.lines, typing ? typing.answers : this.#stoppedAnswers);
    if (later.length > 0) this.overtakers = { ...this.overtakers, ...Object.fromEntries(later.map(({ id }) => [id, line.order])) };
    this.#stoppedAnswers = null;
    // In a story, the answer to an alarming line gets that line's mark.
    const followsAlarm = this.lines.findLast(({ role }) => role === 'user')?.help != null;
    if (this.#isAnswerOutdated || followsAlarm) this.marks.invalidate();
    this.#isAnswerOutdated = false;
    if (typing) {
      this.typing = this.#isAnotherDue ? { seat: typing.seat, text: '', answers: null } : null;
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
    if (this.unsent.length === 0 || COMMAND_ERRORS.includes(code)) return;
    if (typeof retry_after === 'number') {
      this.#timer = setTimeout(() => {
        this.failure = null;
        this.#sendFirst();
      }, retry_after * 1000);
      return;
    }
    this.#returnToDraft(1);
    this.#sendFirst();
  }

  /** Moves the first `count` unsent lines back into the text box. */
  #returnToDraft(count: number): void {
    const refused = this.unsent.slice(0, count);
    this.unsent = this.unsent.slice(count);
    this.draft = [...refused.map(({ content }) => content), this.draft].filter((part) => part !== '').join('\n');
    // A rejected whisper must not be sent aloud by the next Enter.
    this.whisper = refused[0]?.whisper ?? this.whisper;
  }

  #stopsWriting(): void {
    this.typing = this.rewriting = null;
    this.#isAnotherDue = false;
  }

  #lost(): void {
    this.state = 'lost';
    this.#stopsWriting();
  }

  #end(code: number): void {
    this.close();
    this.ended = code;
    this.state = 'ended';
    this.#stopsWriting();
    // If the talk doesn't exist, drop the lines waiting to be sent.
    if (code !== CLOSED.nobody) [this.draft, this.whisper, this.unsent] = ['', null, []];
  }
}
