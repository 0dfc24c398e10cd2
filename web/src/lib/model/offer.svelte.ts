// Whether the current user may connect a model, and whether the sheet for that is open.

import { client } from '../api/client';
import { worlds } from '../worlds.svelte';

class ModelOffer {
  isOpen = $state(false);
  #isAdmitted = $state(false);
  #hasAsked = false;

  get isForMe(): boolean {
    return this.#isAdmitted || (worlds.all?.some((world) => world.mayOperate) ?? false);
  }

  /**
   * Only an open world tells a user on the server's machine that they are its operator. If there is
   * no such world, this asks the server.
   */
  async check(): Promise<void> {
    const all = worlds.all;
    if (all === null || this.#hasAsked || all.some((world) => world.access === 'open' || world.mayOperate)) return;
    this.#hasAsked = true;
    const answer = await client.GET('/api/model').catch(() => null);
    this.#isAdmitted = answer?.response.ok ?? false;
  }
}

export const modelOffer = new ModelOffer();
