// Plays a draft: a conversation among its cast, or a person's talk with one character. The latest request wins.

import { Refusal } from '../api/client';
import type { Draft } from './draft.svelte';
import { sentence, worldFiles } from './requests';

interface Line {
  /** Null for the person. */
  from: string | null;
  text: string;
  fallback: boolean;
}

export class Trial {
  /** The name of the character whom the person talks with; empty while the cast talks among itself. */
  partner = $state('');
  usesModel = $state(false);
  lines = $state.raw<readonly Line[]>([]);
  isBusy = $state(false);
  failure = $state<string | null>(null);

  #seed: number | null = null;
  #round = 0;
  readonly #draft: Draft;

  constructor(draft: Draft, partner: string) {
    this.#draft = draft;
    this.partner = partner;
  }

  begin(partner: string): void {
    this.partner = partner;
    this.lines = [];
    this.#round += 1;
    this.isBusy = false;
    this.failure = null;
    if (partner === '') void this.#play([]);
  }

  /** Resolves to false if the line got no answer, and was taken back. */
  say(text: string): Promise<boolean> {
    return this.#play([...this.lines, { from: null, text, fallback: false }]);
  }

  /** Plays the conversation, or the last answer, with other dice. */
  again(): void {
    this.#seed = Math.floor(Math.random() * 2 ** 32);
    void this.#play(this.lines.slice(0, this.lines.findLastIndex(({ from }) => from === null) + 1));
  }

  async #play(said: readonly Line[]): Promise<boolean> {
    const [round, before] = [++this.#round, this.lines];
    this.lines = said;
    this.isBusy = true;
    this.failure = null;

    const outcome = await this.#ask(said).then(
      (lines) => ({ lines: [...said, ...lines], failure: null }),
      (error: unknown) => {
        const isInvalid = error instanceof Refusal && error.code === 'invalid_world';
        return { lines: before, failure: isInvalid ? 'Correct the world’s problems first.' : sentence(error) };
      },
    );
    if (round !== this.#round) return true;
    this.lines = outcome.lines;
    this.failure = outcome.failure;
    this.isBusy = false;
    return outcome.failure === null;
  }

  async #ask(said: readonly Line[]): Promise<Line[]> {
    const draft = this.#draft;
    if (!(await draft.settle())) throw new Error(draft.checkFailure ?? 'The text could not be checked.');
    const lines = said.map(({ from, text }) => ({ person: from === null, text }));
    const trial = { text: draft.text, character: this.partner || null, lines, seed: this.#seed, usesModel: this.usesModel };
    return (await worldFiles.play(draft.name, trial)).items;
  }
}
