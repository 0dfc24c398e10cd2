// A talk for two: a session with a character, created by the first line or by the first choice of its owner.

import { Refusal } from '../api/client';
import { to } from '../route';
import { loadDraft, saveDraft } from '../you/drafts';
import { keepsApart } from './apart';
import type { Details, DetailChanges } from './details';
import type { Frame } from './frames';
import { gallery } from './gallery.svelte';
import type { TalkLine, WireLine } from './lines';
import { newRooms, rooms } from './rooms';
import { type Session, sessions } from './sessions';
import { Talk, type Unsent } from './talk.svelte';

/** No session has this line, so asking for lines `after` it returns them all. */
const BEGINNING = '00000000-0000-0000-0000-000000000000';

/** The unsent text of a talk that has no lines yet, and its session if it has one. */
type FirstWords = Unsent & { session: string | null };

export class ChatTalk extends Talk {
  session = $state<string | null>(null);
  /** What the server calls the character. */
  name = $state<string | null>(null);

  /** A new talk is stored under its character until something is said or chosen, since no list shows it before that. */
  #isNew: boolean;
  #details = $state.raw<Session | null>(null);
  /** The pending requests that create its session, and that turn it into a room. */
  #beginning: Promise<string> | null = null;
  #widening: Promise<unknown> | null = null;

  /** `character` and `session` are ids. */
  constructor(
    readonly account: string,
    readonly character: string,
    session: string | null,
  ) {
    super();
    const first = loadDraft<FirstWords>(account, character);
    this.#isNew = session === null || first?.session === session;
    this.session = session ?? first?.session ?? null;
    this.restore(this.#isNew ? first : loadDraft(account, session ?? ''));
    if (this.session !== null || this.unsent.length > 0) this.open();
  }

  get path(): string {
    return to.chatWith(this.character, this.session);
  }

  get isOwner(): boolean {
    return true;
  }

  get details(): Details | null {
    return this.#details;
  }

  async change(changes: DetailChanges): Promise<void> {
    this.#details = await sessions.change(await this.#begun(), changes);
    this.marks.invalidate();
  }

  /** Begins the chat if it is going to be kept apart, since only then does it have its own notebook. */
  async prepareNotebook(): Promise<void> {
    if (keepsApart(this.account, this.character) === true) await this.#begun();
  }

  bring(key: string): Promise<void> {
    return this.#widen((id) => sessions.addCharacter(id, key));
  }

  /** Makes it a room with an invitation link. */
  invite(): Promise<void> {
    return this.#widen(sessions.invite);
  }

  async edit(line: TalkLine, text: string): Promise<void> {
    if (this.session !== null) await sessions.edit(this.session, line.id, text);
  }

  async restoreLine(line: TalkLine): Promise<void> {
    if (this.session !== null) await sessions.restore(this.session, line.id);
  }

  async dismissAlarm(): Promise<void> {
    if (this.session !== null) await sessions.dismissAlarm(this.session);
  }

  save(): void {
    const [unsent, isBegun] = [this.toSave, this.lines.length > 0 || this.#details?.prepared === true || this.moved !== null];
    if (this.#isNew) saveDraft(this.account, this.character, unsent && !isBegun ? { ...unsent, session: this.session } : null);
    if (isBegun) this.#isNew = false;
    if (!this.#isNew && this.session !== null) saveDraft(this.account, this.session, unsent);
  }

  protected permits(): boolean {
    return true;
  }

  protected override async prepare(): Promise<void> {
    // Wait for the session to be created. Otherwise connecting would create a second one.
    await this.#beginning?.catch(() => undefined);
    // A session that the connection creates has neither of these options.
    if (this.session === null && (keepsApart(this.account, this.character) || gallery().find(this.character)?.hello)) await this.#create();
    if (this.session !== null) this.#details ??= await sessions.find(this.session, this.character);
  }

  /** The chat may have become a room: on this page, in another tab, or since its link was saved. */
  protected override async successor(): Promise<string | null> {
    // The connection closes before the response with the invitation link arrives.
    await this.#widening?.catch(() => undefined);
    const room = this.session === null ? null : await rooms.get(this.session).catch(() => null);
    return room && !room.chat ? to.room(room.id) : null;
  }

  protected async linesBefore(order: number, limit: number): Promise<readonly WireLine[]> {
    return this.session === null ? [] : sessions.linesBefore(this.session, order, limit);
  }

  protected address(): string {
    const resumed = this.session === null ? {} : { session: this.session, after: this.lines.at(-1)?.id ?? BEGINNING };
    return `/ws/${encodeURIComponent(this.character)}?${new URLSearchParams({ stream: '1', frames: '2', ...resumed })}`;
  }

  protected override tellsStop(isOver: boolean): boolean {
    return isOver;
  }

  protected notice(frame: Frame): void {
    if (frame.type === 'connection') [this.session, this.name] = [frame.session_id, frame.character ?? null];
    else if (frame.type === 'branched') this.branch = to.chatWith(this.character, frame.branch);
    else if (frame.type === 'status' && frame.state === 'writing' && this.rewriting === null) this.typing ??= { seat: null, text: '', answers: null };
    else if (frame.type === 'status' && frame.state === 'stopped' && this.typing?.text === '') this.typing = null;
  }

  /** Returns the id of its session, creating the session if needed. */
  async #begun(): Promise<string> {
    if (this.session !== null) return this.session;
    if (this.#beginning === null && this.state !== 'idle') throw new Refusal('impossible', 409, 'The talk is just beginning. Try again in a moment.');
    this.#beginning ??= this.#begin().finally(() => {
      this.#beginning = null;
    });
    return this.#beginning;
  }

  async #create(): Promise<string> {
    const session = await sessions.begin({ character: this.character, separate: keepsApart(this.account, this.character) ?? false, welcome: true });
    this.session = session.id;
    this.#details = session;
    this.isLoaded = true;
    return session.id;
  }

  async #begin(): Promise<string> {
    const id = await this.#create();
    this.open();
    return id;
  }

  async #widen(request: (id: string) => Promise<unknown>): Promise<void> {
    const id = await this.#begun();
    this.#widening = request(id).then(() => newRooms.add(id));
    await this.#widening;
    this.moved = to.room(id);
  }
}
