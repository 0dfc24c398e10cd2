// Runs the steps of an import one after the other. It goes on while the user looks at other parts of the page.

import { Refusal } from '../api/client';
import { sentence } from '../editor/requests';
import { perVisitor } from '../me.svelte';
import { gallery } from '../talks/gallery.svelte';
import { talkList } from '../talks/list.svelte';
import type { ImportPlan, ImportResult, ImportStep, StepResult } from './steps';

const TOO_FAST_PAUSE_MS = 3_000;
const LIST_EVERY_MS = 3_000;

const askBeforeLeaving = (event: Event): void => event.preventDefault();

class Importer {
  results = $state.raw<readonly ImportResult[]>([]);
  waiting = $state.raw<readonly ImportStep[]>([]);
  isRunning = $state(false);
  /** The server asks for a pause, because this person has sent as much as they may in a minute. */
  isSlowed = $state(false);
  /** Why the waiting files can't be imported at the moment. */
  obstacle = $state<string | null>(null);

  /** The plans that have not yet reported what they leave out. */
  #plans: ImportPlan[] = [];
  #isStopping = false;

  add(plan: ImportPlan): void {
    if (!this.isRunning) {
      const paths = new Set(plan.steps.map(({ path }) => path));
      this.waiting = this.waiting.filter(({ path }) => !paths.has(path));
      this.results = [];
      if (this.waiting.length === 0) this.#plans = [];
    }

    this.#plans.push(plan);
    this.waiting = [...this.waiting, ...plan.steps];
    void this.run();
  }

  async run(): Promise<void> {
    this.#isStopping = false;
    if (this.isRunning) return;
    this.isRunning = true;
    this.obstacle = null;
    addEventListener('beforeunload', askBeforeLeaving);
    const listing = setInterval(() => {
      if (this.waiting[0]?.kind === 'character') gallery().edition += 1;
    }, LIST_EVERY_MS);

    // If somebody else signs in, the remaining files are not theirs.
    while (this.waiting[0] && !this.#isStopping && this.obstacle === null && importer() === this) {
      const step = this.waiting[0];
      const result = await this.#send(step);
      if (result === null) continue;
      this.results = [...this.results, { ...result, path: step.path, kind: step.kind }];
      this.waiting = this.waiting.slice(1);
    }
    if (this.waiting.length === 0) this.results = [...this.results, ...this.#plans.splice(0).flatMap((plan) => plan.leftOut())];

    clearInterval(listing);
    removeEventListener('beforeunload', askBeforeLeaving);
    gallery().edition += 1;
    if (importer() === this && this.results.some(({ kind }) => kind?.endsWith('chat'))) void talkList().load();
    this.isRunning = this.isSlowed = false;
  }

  stop(): void {
    this.#isStopping = true;
  }

  clear(): void {
    this.results = [];
    this.waiting = [];
    this.#plans = [];
    this.obstacle = null;
  }

  /** Returns null if the step has to be sent again. */
  async #send(step: ImportStep): Promise<StepResult | null> {
    try {
      return await step.send();
    } catch (error) {
      const { status, code } = error instanceof Refusal ? error : { status: 400, code: '' };
      if (status === 429) {
        this.isSlowed = true;
        await new Promise((done) => setTimeout(done, TOO_FAST_PAUSE_MS));
      } else if ([0, 401].includes(status) || status > 500 || ['unknown_world', 'storage_full'].includes(code)) {
        this.obstacle = sentence(error);
      } else {
        return { outcome: 'failed', notes: [sentence(error)] };
      }
      return null;
    }
  }
}

export const importer = perVisitor(() => new Importer());
