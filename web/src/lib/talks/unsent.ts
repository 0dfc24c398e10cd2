// Keeps the parts of a talk that the server doesn't have, for the next time that it is opened in this tab.

import { loadDraft, saveDraft } from '../you/drafts';
import type { UnsentLine } from './frames';
import type { Overtakers } from './overtaking';

export interface Unsent {
  draft: string;
  whisper: readonly number[] | null;
  lines: readonly UnsentLine[];
  overtakers?: Overtakers;
}

/** What is unsent in a chat that no list shows yet, and the chat's id if it has one. */
type FirstWords = Unsent & { session: string | null };

const isEmpty = ({ draft, whisper, lines, overtakers = {} }: Unsent): boolean => draft === '' && whisper === null && lines.length === 0 && Object.keys(overtakers).length === 0;

export class UnsentStore {
  /** The talk's id. A new chat may have got one before the page was left. */
  readonly id: string | null;
  /** What was kept when the talk was opened. */
  readonly found: Unsent | null;

  /** The character under whom a new chat's words are kept, for as long as no list shows that chat. */
  #character: string | null;

  constructor(
    readonly account: string,
    character: string | null,
    id: string | null,
  ) {
    const first = character === null ? null : loadDraft<FirstWords>(account, character);
    const isNew = id === null || first?.session === id;
    this.#character = isNew ? character : null;
    this.id = id ?? first?.session ?? null;
    this.found = isNew ? first : loadDraft(account, id);
  }

  save(id: string | null, isListed: boolean, unsent: Unsent): void {
    const kept = isEmpty(unsent) ? null : unsent;
    if (this.#character !== null) saveDraft(this.account, this.#character, kept && !isListed ? { ...kept, session: id } : null);
    if (isListed) this.#character = null;
    if (this.#character === null && id !== null) saveDraft(this.account, id, kept);
  }
}
