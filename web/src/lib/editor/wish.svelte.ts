// What has been entered for a draft.

import { loadDraft, saveDraft } from '../you/drafts';
import type { Wish } from './drafting';
import { base64Of, checkSize } from './files';

const STORY_MIB_MAX = 1;
/** Where the entry is kept through a reload. An operator on the server's own machine has no account. */
const PLACE = ['operator', 'wish'] as const;

export class WishEntry {
  text = $state('');
  story = $state.raw<{ name: string; data: string } | null>(null);
  isMystery = $state(false);
  hidesSolution = $state(false);
  characters = $state<number | null>(null);
  language = $state('');

  constructor() {
    Object.assign(this, loadDraft(...PLACE));
  }

  /** Keeps the entry in this tab, apart from a story's file. */
  keep(): void {
    const { text, isMystery, hidesSolution, characters, language } = this;
    saveDraft(...PLACE, text === '' ? null : { text, isMystery, hidesSolution, characters, language });
  }

  forget(): void {
    saveDraft(...PLACE, null);
  }

  chooseStory = async (file: File): Promise<void> => {
    checkSize(file, STORY_MIB_MAX);
    this.story = { name: file.name, data: await base64Of(file) };
  };

  /** Null while there is nothing to draft from. */
  get wish(): Wish | null {
    if (this.story === null && this.text.trim() === '') return null;
    return {
      ...(this.story ? { file: this.story.data } : { text: this.text }),
      mystery: this.isMystery,
      hideSolution: this.isMystery && this.hidesSolution,
      characters: this.characters,
      language: this.language.trim() || null,
    };
  }
}
