// Imports cards one after the other. It goes on while the user looks at other parts of the page.

import { Refusal } from '../api/client';
import { sentence } from '../editor/requests';
import { perVisitor } from '../me.svelte';
import { gallery } from '../talks/gallery.svelte';
import { addCard } from './card';
import type { PickedFile } from './dropped';

export interface ImportResult {
  path: string;
  outcome: 'added' | 'known' | 'failed' | 'skipped';
  /** Why it failed, or what Parlor doesn't use of it. */
  notes: string[];
}

/** In a folder, only these are sent. */
const CARD_FILE = /\/[^./][^/]*\.(a?png|json|charx|ya?ml)$/i;
/** Folders of cards often hold further pictures, such as a character's expressions. */
const PLAIN_PICTURE = /holds no character card/;
const TOO_FAST_PAUSE_MS = 3_000;
const LIST_EVERY_MS = 3_000;

const askBeforeLeaving = (event: Event): void => event.preventDefault();

class Importer {
  results = $state.raw<readonly ImportResult[]>([]);
  waiting = $state.raw<readonly PickedFile[]>([]);
  isRunning = $state(false);
  /** Why the waiting files can't be imported at the moment. */
  obstacle = $state<string | null>(null);

  #isStopping = false;

  add(files: readonly PickedFile[]): void {
    if (!this.isRunning) {
      const paths = new Set(files.map(({ path }) => path));
      this.waiting = this.waiting.filter(({ path }) => !paths.has(path));
      this.results = [];
    }

    const isSent = ({ path }: PickedFile): boolean => !path.includes('/') || CARD_FILE.test(path);
    const skipped = files.filter((file) => !isSent(file)).map(({ path }): ImportResult => ({ path, outcome: 'skipped', notes: [] }));
    this.results = [...this.results, ...skipped];
    this.waiting = [...this.waiting, ...files.filter(isSent).sort((a, b) => a.path.localeCompare(b.path))];
    void this.run();
  }

  async run(): Promise<void> {
    this.#isStopping = false;
    if (this.isRunning) return;
    this.isRunning = true;
    this.obstacle = null;
    addEventListener('beforeunload', askBeforeLeaving);
    const listing = setInterval(() => (gallery().edition += 1), LIST_EVERY_MS);

    // If somebody else signs in, the remaining cards are not theirs.
    while (this.waiting[0] && !this.#isStopping && this.obstacle === null && importer() === this) {
      const result = await this.#send(this.waiting[0]);
      if (result === null) continue;
      this.results = [...this.results, result];
      this.waiting = this.waiting.slice(1);
    }

    clearInterval(listing);
    removeEventListener('beforeunload', askBeforeLeaving);
    gallery().edition += 1;
    this.isRunning = false;
  }

  stop(): void {
    this.#isStopping = true;
  }

  clear(): void {
    this.results = [];
    this.waiting = [];
    this.obstacle = null;
  }

  /** Returns null if the file has to be sent again. */
  async #send({ file, path }: PickedFile): Promise<ImportResult | null> {
    try {
      // A file that is gone would otherwise look like a server that is away.
      await file.slice(0, 1).arrayBuffer();
      const { is_new, warnings } = await addCard(file);
      return { path, outcome: is_new ? 'added' : 'known', notes: is_new ? warnings.map(sentence) : [] };
    } catch (error) {
      const status = error instanceof Refusal ? error.status : 400;
      if (status === 429) await new Promise((done) => setTimeout(done, TOO_FAST_PAUSE_MS));
      else if ([0, 401, 404].includes(status) || status > 500) this.obstacle = sentence(error);
      else if (path.includes('/') && PLAIN_PICTURE.test(sentence(error))) return { path, outcome: 'skipped', notes: [] };
      else return { path, outcome: 'failed', notes: [sentence(error)] };
      return null;
    }
  }
}

export const importer = perVisitor(() => new Importer());
