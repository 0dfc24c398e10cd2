// The operator's requests about language models.

import { ask, client, describe } from '../api/client';
import type { components } from '../api/schema';

type Schemas = components['schemas'];
export type ModelState = Schemas['ModelState'];
export type FoundProvider = Schemas['FoundProvider'];
export type ProviderRequest = Schemas['ProviderRequest'];
export type ConnectRequest = Schemas['ConnectRequest'];
export type LimitChanges = Schemas['LimitChanges'];
export type LimitState = Schemas['LimitState'];
export type RecallState = Schemas['RecallState'];
export type AnswerEstimate = Schemas['AnswerEstimate'];

export const modelRequests = {
  state: () => ask(client.GET('/api/model')),
  discover: () => ask(client.POST('/api/model/discover')),
  list: (body: ProviderRequest) => ask(client.POST('/api/model/list', { body })),
  test: (body: ConnectRequest) => ask(client.POST('/api/model/test', { body })),
  connect: (body: ConnectRequest) => ask(client.PUT('/api/model', { body: { ...body, preselect: true } })),
  recall: () => ask(client.GET('/api/model/recall')),
  switchRecall: (on: boolean) => ask(client.PUT('/api/model/recall', { body: { on } })),
  switchOwnLife: (world: string, usesModel: boolean) => ask(client.PUT('/api/worlds/{world}/own-life', { params: { path: { world } }, body: { usesModel } })),
  limits: () => ask(client.GET('/api/model/limits')),
  changeLimits: (body: LimitChanges) => ask(client.PATCH('/api/model/limits', { body })),
  estimate: () => ask(client.POST('/api/model/estimate', { body: { candidate: null } })),
  disconnect: () => ask(client.DELETE('/api/model')),
};

/** Formats a server message as a sentence. A model's name at the start is not capitalised. */
export const sentence = (text: string): string => text.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase()) + (/[.?!…]$/.test(text) ? '' : '.');

/** Returns the server's own reason and remedy, since the user is the operator. */
export const reasonOf = (error: unknown): string => sentence(describe(error));

export const WAITING = 'Waiting for its first word. A local model can take a few minutes.';
