// The requests by which a language model drafts a world, and the words for a draft's state.

import { ask, client } from '../api/client';
import type { components } from '../api/schema';
import { money } from '../figures';
import { plural } from '../format';

type Schemas = components['schemas'];
export type Drafting = Schemas['Drafting'];
export type DraftingPart = Schemas['DraftingPart'];
export type Wish = Schemas['DraftingRequest'];

const named = (world: string) => ({ params: { path: { world } } });

export const drafts = {
  estimate: (body: Wish) => ask(client.POST('/api/draft-estimates', { body })),
  begin: (body: Wish) => ask(client.POST('/api/drafts', { body })),
  list: () => ask(client.GET('/api/drafts')),
  read: (world: string) => ask(client.GET('/api/drafts/{world}', named(world))),
  run: (world: string, redo: string[], replaceEdits: boolean) =>
    ask(client.POST('/api/drafts/{world}/run', { ...named(world), body: { redo, replaceEdits } })),
  stop: (world: string) => ask(client.POST('/api/drafts/{world}/stop', named(world))),
  discard: (world: string) => ask(client.DELETE('/api/drafts/{world}', named(world))),
  lock: (world: string, part: string, isLocked: boolean) => {
    const options = { params: { path: { world, part } } };
    return ask(isLocked ? client.PUT('/api/drafts/{world}/locks/{part}', options) : client.DELETE('/api/drafts/{world}/locks/{part}', options));
  },
};

export function costOf({ calls, tokens, money: sum }: Drafting['spent']): string {
  return `${plural(calls, 'call')} and ${plural(tokens, 'token')}${sum === null ? '' : `, at a price of ${money(sum)}`}`;
}

export const kindOf = ({ mystery, characters, language }: Drafting): string => `A ${mystery ? 'mystery' : 'world'} with ${characters} characters, in ${language}.`;

export const doneOf = ({ parts }: Drafting): number => parts.filter(({ done }) => done).length;

/** How many parts have a plain fallback in place of the model's words. */
export const plainOf = ({ parts }: Drafting): number => parts.filter(({ fallbacks }) => fallbacks.length > 0).length;
