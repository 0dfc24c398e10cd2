// A world file while it is edited. The text is the one state: a form's change waits in a queue until the server has
// written it into the text. One check is on its way at a time, and its answer counts only if the text is still the one
// that was sent.

import { isPassing, Refusal } from '../api/client';
import { type Change, isIndex, keysOf, meansTheSame, type Table, withChange } from './document';
import { type Checked, type Consequence, type Problem, type SavedFile, sentence, type worldFiles } from './requests';

/** The pause in typing after which a check is sent. */
export const PAUSE_MS = 250;
export const RETRY_MS = 3_000;
/** The server's limit for one request. */
const CHANGES_MAX = 200;

export type DraftServer = Pick<typeof worldFiles, 'check' | 'save' | 'read'>;

/** What is needed to go on after a reload. */
export interface Unsaved {
  text: string;
  changes: readonly Change[];
  version: string;
}

/** A text area has no other line ends. The server gives the file its own back. */
export const plainText = (text: string): string => text.replaceAll('\r\n', '\n');

const hasCode = (error: unknown, code: string): boolean => error instanceof Refusal && error.code === code;

export class Draft {
  text = $state('');
  /** The file as it was last read or saved. */
  saved: SavedFile;
  /** The file as somebody else has saved it meanwhile. Nothing is saved until one of the two has been chosen. */
  theirs = $state.raw<SavedFile | null>(null);
  /** Why the draft can't be checked at the moment. */
  checkFailure = $state<string | null>(null);
  /** Why the last attempt to save failed. */
  saveFailure = $state<string | null>(null);
  /** Says which changes of a form could not be written into the text. */
  dropped = $state<string | null>(null);
  isSaving = $state(false);
  /** Saving has stopped, because the operator has yet to accept what it does to people's data. */
  awaitsConsent = $state(false);
  /** The slugs that the server has given to names. A check with problems gives none, so they are remembered. */
  slugs = $state.raw<ReadonlyMap<string, string>>(new Map());

  #checked = $state.raw<Checked | null>(null);
  /** The tables of the last text that was valid TOML. Waiting changes point into them. */
  #tables = $state.raw<Table | null>(null);
  #changes = $state.raw<readonly Change[]>([]);
  /** The version of the file that the edit began with. */
  #version = $state('');
  /** How many of the first changes are on their way. */
  #sent = 0;
  #running: Promise<boolean> | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;
  readonly #server: DraftServer;

  /** What the forms show: the text's tables with the waiting changes. */
  readonly document: Table = $derived(this.#changes.reduce(withChange, this.#tables ?? {}));

  constructor(server: DraftServer, saved: SavedFile, unsaved: Unsaved | null = null) {
    this.#server = server;
    this.saved = $state.raw(saved);
    this.text = unsaved?.text ?? plainText(saved.text);
    this.#changes = unsaved?.changes ?? [];
    this.#version = unsaved && this.text !== plainText(saved.text) ? unsaved.version : saved.version;

    // The file was saved by somebody else while this work was kept.
    if (this.#version !== saved.version) this.theirs = saved;
    void this.settle();
  }

  get name(): string {
    return this.saved.world.name;
  }

  get problems(): readonly Problem[] {
    return this.#checked?.problems ?? [];
  }

  /** The moves that solve its mystery, if that is proved to be solvable. */
  get solution(): readonly string[] {
    return this.#checked?.solution ?? [];
  }

  get warnings(): readonly string[] {
    return this.#checked?.warnings ?? [];
  }

  /** What saving would do to people's talks, notebooks and saves. */
  get consequences(): readonly Consequence[] {
    return this.#checked?.consequences ?? [];
  }

  /** The first check has been answered. */
  get isReady(): boolean {
    return this.#checked !== null;
  }

  /** The text was valid TOML at its last check, so forms can change it. */
  get isReadable(): boolean {
    return Boolean(this.#checked?.document);
  }

  /** The text or a change has not been checked yet. */
  get isPending(): boolean {
    return this.text !== this.#checked?.text || (this.#changes.length > 0 && this.isReadable);
  }

  get unsaved(): Unsaved | null {
    const isSaved = this.#changes.length === 0 && this.text === plainText(this.saved.text);
    return isSaved ? null : { text: this.text, changes: this.#changes, version: this.#version };
  }

  /** Takes what was typed into the text. */
  type(text: string): void {
    this.text = text;
    this.#edited();
  }

  /** Takes a form's change. It replaces a waiting change of the same key. */
  change(change: Change): void {
    const last = this.#changes.length > this.#sent ? this.#changes.at(-1) : undefined;
    const isOfKey = ({ op, pointer }: Change): boolean => op !== 'append' && !isIndex(keysOf(pointer).at(-1));
    const replaces = last?.pointer === change.pointer && isOfKey(last) && isOfKey(change);
    this.#changes = [...(replaces ? this.#changes.slice(0, -1) : this.#changes), change];
    this.#edited();
  }

  /** Sets a key, or removes it if `value` is undefined. */
  set(pointer: string, value: unknown): void {
    this.change(value === undefined ? { op: 'remove', pointer } : { op: 'set', pointer, value });
  }

  /** Puts another text in place of everything that was edited. */
  replace(text: string): void {
    this.#changes = [];
    this.#sent = 0;
    this.dropped = null;
    this.type(plainText(text));
    void this.settle();
  }

  /** Goes back to the file as it is saved. In a conflict, that is the other's version. */
  discard(): void {
    this.#adopt(this.theirs ?? this.saved);
    this.replace(this.saved.text);
  }

  /** Sends whatever waits. Resolves to true once the text holds all of it and has been checked. */
  settle(): Promise<boolean> {
    clearTimeout(this.#timer);
    this.#running ??= this.#checkAll().finally(() => {
      this.#running = null;
    });
    return this.#running;
  }

  /** Resolves to true if the text was saved. Unless it `hasConsent`, a text with consequences is not. */
  async save(hasConsent = false): Promise<boolean> {
    if (this.isSaving || this.theirs !== null) return false;
    this.isSaving = true;
    this.saveFailure = null;
    try {
      const isChecked = await this.settle();
      this.awaitsConsent = isChecked && !hasConsent && this.consequences.length > 0 && this.unsaved !== null;
      if (this.awaitsConsent) return false;
      if (isChecked) return await this.#write(this.text);
      this.saveFailure = `It was not saved. ${this.checkFailure ?? ''}`;
    } catch (error) {
      const why = hasCode(error, 'invalid_world') ? 'Correct its problems first.' : sentence(error);
      this.saveFailure = `It was not saved. ${why}`;
    } finally {
      this.isSaving = false;
    }
    return false;
  }

  /** Ends a conflict by saving this text in place of the other's. */
  overwrite(): Promise<boolean> {
    this.#adopt(this.theirs ?? this.saved);
    return this.save();
  }

  /** Stops checking, because the editor is left. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #adopt(file: SavedFile): void {
    this.saved = file;
    this.#version = file.version;
    this.theirs = null;
  }

  async #write(text: string): Promise<boolean> {
    try {
      this.#adopt(await this.#server.save(this.name, text, this.#version));
    } catch (error) {
      if (!hasCode(error, 'changed_meanwhile')) throw error;
      const file = await this.#server.read(this.name);
      // The same text is no conflict: an earlier attempt may have arrived without its answer.
      if (plainText(file.text) !== text) {
        this.theirs = file;
        return false;
      }
      this.#adopt(file);
    }

    // The server has pinned what is new. Warnings compare the text with the running world, which has just changed.
    const pinned = plainText(this.saved.text);
    const checked = await this.#server.check(this.name, pinned, []).catch(() => null);
    if (this.text !== text) return true;
    if (checked && this.#checked?.text === text) {
      this.#take({ ...checked, text: pinned }, 0);
    } else {
      this.type(pinned);
    }
    return true;
  }

  #edited(): void {
    this.saveFailure = null;
    this.#checkIn(PAUSE_MS);
  }

  #checkIn(ms: number): void {
    clearTimeout(this.#timer);
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.settle(), ms);
  }

  async #checkAll(): Promise<boolean> {
    try {
      while (this.isPending && !this.#isClosed) await this.#checkOnce();
      this.checkFailure = null;
      return !this.isPending;
    } catch (error) {
      this.checkFailure = sentence(error);
      if (isPassing(error)) this.#checkIn(RETRY_MS);
      return false;
    }
  }

  /** Changes are only sent with a text that has been checked: until then it is not known what they would point at. */
  async #checkOnce(): Promise<void> {
    const text = this.text;
    const changes = text === this.#checked?.text ? this.#changes.slice(0, CHANGES_MAX) : [];
    const isCurrent = (): boolean => this.text === text && changes[0] === this.#changes.slice(0, changes.length)[0];
    this.#sent = changes.length;
    try {
      const checked = await this.#server.check(this.name, text, changes);
      if (isCurrent()) this.#take(changes.length > 0 ? checked : { ...checked, text }, changes.length);
    } catch (error) {
      if (changes.length === 0 || !hasCode(error, 'unusable_input')) throw error;
      if (isCurrent()) this.#drop(sentence(error));
    } finally {
      this.#sent = 0;
    }
  }

  /** `applied` is the number of changes that the answer's text holds. */
  #take(checked: Checked, applied: number): void {
    const [before, after] = [this.#tables, checked.document];
    this.text = checked.text;
    this.#checked = checked;
    this.#tables = after ?? before;
    this.#changes = this.#changes.slice(applied);
    if (checked.cast.length > 0) this.slugs = new Map(checked.cast.map(({ name, slug }) => [name, slug]));

    if (applied === 0 && before && after && !this.#changes.every(({ pointer }) => meansTheSame(pointer, before, after))) {
      this.#drop('Its list was changed in the text at the same time.');
    }
  }

  /** Gives up the waiting changes, and quotes what was typed so that it can be entered again. */
  #drop(why: string): void {
    const typed = new Map(this.#changes.map(({ pointer, value }) => [pointer, value]));
    const quoted = [...typed.values()].flat().flatMap((value) => (typeof value === 'string' && value !== '' ? [`“${value}”`] : []));
    this.dropped = `The last change in a form was not made. ${why}${quoted.length > 0 ? ` You wrote: ${quoted.join(', ')}` : ''}`;
    this.#changes = [];
  }
}
