// A talk at a table: a room of people and characters, who come and go.

import { to } from '../route';
import { loadDraft, saveDraft } from '../you/drafts';
import type { Details, DetailChanges } from './details';
import type { Frame, UnsentLine } from './frames';
import { renamed, type TalkLine, type WireLine } from './lines';
import { invitationLinks, type Member, newRooms, type Room, rooms } from './rooms';
import { type Action, Talk } from './talk.svelte';

/** Characters who talk among themselves say their next line within this time, or have finished. */
const NEXT_LINE_MS_MAX = 5_000;

export class RoomTalk extends Talk {
  room = $state.raw<Room | null>(null);
  /** It has just become a room, and its owner has said nothing since. */
  wasChat = $state(false);
  /** The seat of the character whom this person has chosen to answer their next line; null leaves it to the server. */
  answerer = $state<number | null>(null);

  /** Characters have just spoken among themselves, and may go on. */
  #chatters = $state(false);
  #chatterTimer: ReturnType<typeof setTimeout> | undefined;
  /** This person has left the table, and stays away when a lost connection comes back. */
  #hasLeft = false;

  constructor(
    readonly account: string,
    readonly id: string,
  ) {
    super();
    this.wasChat = newRooms.delete(id);
    this.restore(loadDraft(account, id));
    this.open();
  }

  get path(): string {
    return to.room(this.id);
  }

  get isOwner(): boolean {
    return this.room?.is_owner === true;
  }

  get details(): Details | null {
    return this.room;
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
    return this.state === 'live' && this.you?.present === false;
  }

  override get mayStop(): boolean {
    return this.isBusy || this.#chatters;
  }

  override get mayGoOn(): boolean {
    return super.mayGoOn && !this.isAway;
  }

  memberAt(seat: number | null | undefined): Member | undefined {
    return this.members.find((member) => member.seat === seat);
  }

  async change(changes: DetailChanges): Promise<void> {
    const changed = await rooms.change(this.id, changes);
    // Keep the members that the connection reported, which are more up to date.
    this.room = { ...changed, members: this.room?.members ?? changed.members };
    this.marks.invalidate();
  }

  shareStory(isShared: boolean): Promise<void> {
    return this.change({ share_story: isShared });
  }

  async shareLine(line: TalkLine): Promise<void> {
    await rooms.shareLine(this.id, line.id);
    this.marks.invalidate();
  }

  async bring(key: string): Promise<void> {
    await rooms.addCharacter(this.id, key);
  }

  override say(content: string, seat?: number): void {
    this.#hasLeft = this.wasChat = false;
    super.say(content, seat);
  }

  override stop(): void {
    this.#chatters = false;
    super.stop();
  }

  async edit(line: TalkLine, text: string): Promise<void> {
    await rooms.edit(this.id, line.id, text);
  }

  async restoreLine(line: TalkLine): Promise<void> {
    await rooms.restore(this.id, line.id);
  }

  async dismissAlarm(): Promise<void> {
    await rooms.dismissAlarm(this.id);
  }

  /** Takes a member's seat away. Removing a person also ends the invitation. */
  async remove({ seat, role }: Member): Promise<void> {
    await rooms.removeMember(this.id, seat);
    if (role !== 'user') return;
    invitationLinks.delete(this.id);
    if (this.room) this.room = { ...this.room, has_invitation: false };
  }

  /** Makes this person leave the table or come back; with `who`, the character in that seat instead. */
  setPresent(present: boolean, who?: number): void {
    if (who === undefined) this.#hasLeft = !present;
    this.send({ type: present ? 'return' : 'leave', ...(who === undefined ? {} : { who }) });
  }

  save(): void {
    saveDraft(this.account, this.id, this.toSave);
  }

  protected permits(action: Action, line: TalkLine): boolean {
    if (action === 'branch') return true;
    if (line.role === 'user') return line.seating?.seat === this.room?.you && action !== 'regenerate';
    // People other than the owner may change the answers to their own lines.
    return this.isOwner || this.lines.findLast(({ order, role }) => order < line.order && role === 'user')?.seating?.seat === this.room?.you;
  }

  protected override addressing(): Pick<UnsentLine, 'to'> {
    return this.answerer === null ? {} : { to: [this.answerer] };
  }

  protected override async prepare(): Promise<void> {
    this.room = await rooms.get(this.id);
  }

  protected linesBefore(order: number, limit: number): Promise<readonly WireLine[]> {
    return rooms.linesBefore(this.id, order, limit);
  }

  protected address(): string {
    // Help notes come only over the connection, so the first connection replays the lines on the page.
    const after = this.state === 'connecting' ? (this.lines[0]?.order ?? 1) - 1 : (this.lines.at(-1)?.order ?? 0);
    return `/ws/rooms/${this.id}?stream=1&after=${after}`;
  }

  protected notice(frame: Frame): void {
    if (frame.type === 'connection' || frame.type === 'presence') this.#seat(frame.members ?? []);
    if (frame.type === 'connection' && this.#hasLeft) this.setPresent(false);
    // If that fails, the page keeps the title that it has.
    if (frame.type === 'outdated') this.prepare().catch(() => undefined);
    if (frame.type === 'branched') this.branch = to.room(frame.branch);
    if (frame.type === 'echo' || frame.type === 'ai_response') this.#noteChatter(frame);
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

  #noteChatter({ order, role, to = [] }: WireLine): void {
    if (order <= (this.lines.at(-1)?.order ?? 0)) return;
    this.#chatters = role === 'ai' && !this.members.some((member) => member.role === 'user' && to.includes(member.name));
    clearTimeout(this.#chatterTimer);
    this.#chatterTimer = setTimeout(() => {
      this.#chatters = false;
    }, NEXT_LINE_MS_MAX);
  }
}
