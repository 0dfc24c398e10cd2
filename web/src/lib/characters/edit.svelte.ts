// One of the user's characters while it is edited. What is not saved yet outlasts the editor and a reload.

import { Refusal } from '../api/client';
import { base64Of, fittedPicture } from '../editor/files';
import { me, perVisitor } from '../me.svelte';
import { type CharacterDraft, gallery } from '../talks/gallery.svelte';
import { loadDraft, saveDraft } from '../you/drafts';
import { blankText, type EditableCharacter, pictureOf, readEditable, uploadCard } from './card';
import { type CharacterFields, combine, differences, type FieldName, fieldsOf } from './versions';

/** A card's file that the fields were read from. */
interface SourceCard {
  file: string;
  whole: Record<string, unknown>;
  taken: string[];
  warnings: string[];
}

interface UnsavedEdit {
  base: CharacterFields;
  fields: CharacterFields;
  clashes: FieldName[];
  source: SourceCard | null;
  /** Only in memory is it the picture itself. */
  picture: unknown;
  removesPicture: boolean;
}

/** The browser's storage takes no pictures, and may be too small for a lorebook. */
const unsavedInMemory = perVisitor(() => new Map<string, UnsavedEdit | null>());

export class CharacterEdit {
  /** The stored version that `fields` are compared with. */
  base = $state.raw<CharacterFields>({ ...blankText(), name: '', likes: [], visibility: 'private' });
  fields = $state(structuredClone(this.base));
  earlier = $state.raw<EditableCharacter['earlier']>([]);
  source = $state.raw<SourceCard | null>(null);
  picture = $state.raw<Blob | null>(null);
  removesPicture = $state(false);

  isLoaded = $state(false);
  isResumed = $state(false);
  /** The resumed edit had a new picture, which a reload has lost. */
  hasLostPicture = $state(false);
  /** The fields that were saved elsewhere meanwhile; null if nothing was. */
  changedElsewhere = $state.raw<FieldName[] | null>(null);
  /** Those that were changed here too. Nothing is saved until the user has chosen for each. */
  clashes = $state.raw<FieldName[]>([]);

  /** How many earlier versions the save has deleted to make room. */
  droppedVersions = 0;

  #version: number | null = null;
  #isFinished = false;
  readonly #account = me.account?.id ?? '';

  /** Without an `id`, it is a new character. */
  constructor(readonly id: string | undefined) {}

  get isChanged(): boolean {
    return this.picture !== null || this.removesPicture || this.source !== null || differences(this.base, this.fields).length > 0;
  }

  get #key(): string {
    return `character.${this.id ?? 'new'}`;
  }

  async load(): Promise<void> {
    const unsaved = unsavedInMemory().get(this.#key) ?? loadDraft<UnsavedEdit>(this.#account, this.#key);
    if (unsaved) {
      Object.assign(this, unsaved, { picture: unsaved.picture instanceof Blob ? unsaved.picture : null });
      this.hasLostPicture = unsaved.picture !== null && this.picture === null;
      this.isResumed = true;
    }

    const changed = await this.#catchUp();
    if (unsaved && changed.length + this.clashes.length > 0) this.changedElsewhere = changed;
    this.isLoaded = true;
  }

  /** Remembers what is not saved, or forgets it if everything is. */
  keep(): void {
    if (!this.isLoaded || me.account?.id !== this.#account) return;
    const { base, clashes, source, picture, removesPicture } = this;
    const unsaved = this.isChanged && !this.#isFinished ? { base, clashes, source, picture, removesPicture, fields: $state.snapshot(this.fields) } : null;
    unsavedInMemory().set(this.#key, unsaved);
    // If the new one is too large, an older one must not come back in its place.
    saveDraft(this.#account, this.#key, null);
    saveDraft(this.#account, this.#key, unsaved);
  }

  startOver(): void {
    this.fields = structuredClone(this.base);
    this.source = this.picture = this.changedElsewhere = null;
    this.removesPicture = this.isResumed = this.hasLostPicture = false;
    this.clashes = [];
  }

  async readFrom(file: File): Promise<void> {
    const found = await uploadCard(file);
    const picture = pictureOf(found);
    if (picture || this.source) this.picture = picture && (await fittedPicture(picture));

    const { name, likes, visibility } = this.fields;
    this.fields = { ...found.text, name: this.id ? name : found.name, likes: found.likes.length > 0 ? found.likes : likes, visibility };
    this.source = { file: file.name, whole: found.whole_card, taken: found.taken, warnings: found.warnings };
  }

  settle(field: FieldName, takesTheirs: boolean): void {
    if (takesTheirs) Object.assign(this.fields, { [field]: structuredClone(this.base[field]) });
    this.clashes = this.clashes.filter((other) => other !== field);
  }

  /** Resolves to false if the character was saved elsewhere meanwhile. The fields then have the changes of both. */
  async save(): Promise<boolean> {
    if (this.id && !this.isChanged) return true;

    const { name, likes, visibility, ...text } = $state.snapshot(this.fields);
    const changed = differences(this.base, this.fields);
    return this.#send({
      text,
      visibility,
      name: changed.includes('name') ? name.trim() : null,
      likes: changed.includes('likes') ? likes : null,
      whole_card: this.source?.whole ?? null,
      picture: this.picture ? await base64Of(this.picture) : this.removesPicture ? '' : null,
    });
  }

  restore(version: number): Promise<boolean> {
    return this.#send({ restore: version });
  }

  async #send(draft: CharacterDraft): Promise<boolean> {
    try {
      const saved = await (this.id ? gallery().change(this.id, { ...draft, version: this.#version }) : gallery().make(draft));
      this.droppedVersions = saved.dropped_versions ?? 0;
      this.#isFinished = true;
    } catch (error) {
      if (!(error instanceof Refusal) || error.code !== 'changed_meanwhile') throw error;
      this.changedElsewhere = await this.#catchUp();
    }
    return this.#isFinished;
  }

  /** Moves the changes onto the stored version. Returns the fields in which that differs from the former base. */
  async #catchUp(): Promise<FieldName[]> {
    if (!this.id) return [];
    const stored = await readEditable(this.id);
    gallery().renew(this.id);

    const theirs = fieldsOf(stored);
    const changed = differences(this.base, theirs);
    const { fields, clashes } = combine(this.base, $state.snapshot(this.fields), theirs);
    this.fields = structuredClone(fields);
    this.clashes = [...new Set([...this.clashes, ...clashes])];
    this.base = theirs;
    this.earlier = stored.earlier;
    this.#version = stored.version;
    return changed;
  }
}
