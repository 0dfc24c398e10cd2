// What the operator asks the server about language models.

import { ask, client, describe } from '../api/client';
import type { components } from '../api/schema';

type Schemas = components['schemas'];
export type ModelState = Schemas['ModelState'];
export type FoundProvider = Schemas['FoundProvider'];
export type ProviderRequest = Schemas['ProviderRequest'];
export type ConnectRequest = Schemas['ConnectRequest'];

export const modelRequests = {
  state: () => ask(client.GET('/api/model')),
  discover: () => ask(client.POST('/api/model/discover')),
  list: (body: ProviderRequest) => ask(client.POST('/api/model/list', { body })),
  test: (body: ConnectRequest) => ask(client.POST('/api/model/test', { body })),
  connect: (body: ConnectRequest) => ask(client.PUT('/api/model', { body })),
  switchOwnLife: (world: string, usesModel: boolean) => ask(client.PUT('/api/worlds/{world}/own-life', { params: { path: { world } }, body: { usesModel } })),
  disconnect: () => ask(client.DELETE('/api/model')),
};

/** A message of the server as a sentence. One that begins with a model's name keeps its spelling. */
export const sentence = (text: string): string => text.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase()) + (/[.?!…]$/.test(text) ? '' : '.');

/** The server's own reason and remedy: the reader is the operator. */
export const reasonOf = (error: unknown): string => sentence(describe(error));

export const WAITING = 'Waiting for its first word. A local model can take a few minutes.';
