// Chooses the questions that are offered at a table.

import type { components } from '../api/schema';
import type { Member } from './rooms';

type Topics = components['schemas']['CharacterTopics'];

export interface Offer {
  member: Member;
  line: string;
}

const OFFERS_MAX = 3;

/** Takes one question for each of these members in turn, in the server's order. No question is offered twice. */
export function offersAt(members: readonly Member[], topics: readonly Topics[]): Offer[] {
  const offers: Offer[] = [];
  for (let round = 0; round < OFFERS_MAX; round += 1) {
    for (const { character, lines } of topics) {
      const member = members.find((one) => one.character === character);
      const line = lines.find((one) => offers.every((offer) => offer.line !== one));
      if (member && line !== undefined) offers.push({ member, line });
    }
  }
  return offers.slice(0, OFFERS_MAX);
}
