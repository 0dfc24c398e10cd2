// A talk for two: a session with a character, created by the first line.

import { to } from '../route';
import { loadDraft, saveDraft } from '../you/drafts';
import type { Frame } from './frames';
import type { TalkLine, WireLine } from './lines';
import { sessions } from './sessions';
import { type Action, Talk, type Unsent } from './talk.svelte';

/** No session has this line, so asking for lines `after` it returns them all. */
const BEGINNING = '00000000-0000-0000-0000-000000000000';

/** The unsent text of a talk that has no lines yet, and its session if it has one. */
type FirstWords = Unsent & { session: string | null };

export class ChatTalk extends Talk {
  session = $state<string | null>(null);
  /** What the server calls the character. */
  name = $state<string | null>(null);

  /** A new talk is stored under its character until something is said, since no list shows a session without lines. */
  #isNew: boolean;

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

  allows(action: Action, line: TalkLine): boolean {
    return action !== 'continue' || (line.role === 'ai' && !line.isFallback);
  }

  async edit(line: TalkLine, text: string): Promise<void> {
    if (this.session !== null) await sessions.edit(this.session, line.id, text);
  }

  save(): void {
    const [unsent, isBegun] = [this.toSave, this.lines.length > 0];
    if (this.#isNew) saveDraft(this.account, this.character, unsent && !isBegun ? { ...unsent, session: this.session } : null);
    if (isBegun) this.#isNew = false;
    if (!this.#isNew && this.session !== null) saveDraft(this.account, this.session, unsent);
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
}
