// The editor's requests to the server.

import { ask, client, describe, Refusal } from '../api/client';
import type { components } from '../api/schema';
import { fileBody } from '../api/upload';
import type { Change } from './document';

type Schemas = components['schemas'];
export type SavedFile = Schemas['SavedWorldFile'];
export type FileSummary = Schemas['WorldFileSummary'];
export type Checked = Schemas['WorldDraft'];
export type Problem = Schemas['WorldDraftProblem'];
export type Trial = Schemas['WorldTrialRequest'];
export type NewWorld = Schemas['NewWorldRequest'];
export type AttachmentKind = 'card' | 'lorebook' | 'picture';

/** A new world was refused because of mistakes in its file. */
export class InvalidWorld extends Refusal {
  constructor(readonly problems: readonly Problem[]) {
    super('invalid_world', 422, 'The world was not made, because its file has problems.');
  }
}

/** The server's own words as a sentence. They are written for operators, so none are left out. */
export function sentence(what: unknown): string {
  const text = typeof what === 'string' ? what : describe(what);
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.?!]$/.test(text) ? '' : '.');
}

const named = (world: string) => ({ params: { path: { world } } });

async function made(request: Promise<{ data?: SavedFile; error?: unknown; response: Response }>): Promise<SavedFile> {
  const answer = await request.catch(() => null);
  const { problems } = (answer?.error ?? {}) as { problems?: Problem[] };
  if (problems) throw new InvalidWorld(problems);
  return ask(request);
}

export const worldFiles = {
  list: () => ask(client.GET('/api/world-files')),
  schema: () => ask(client.GET('/api/world-schema')),
  create: (body: NewWorld) => made(client.POST('/api/world-files', { body })),
  upload: (file: Blob) => made(client.POST('/api/world-uploads', fileBody(file))),
  read: (world: string) => ask(client.GET('/api/world-files/{world}', named(world))),
  check: (world: string, text: string, changes: Change[]) =>
    ask(client.POST('/api/world-files/{world}/check', { ...named(world), body: { text, changes } })),
  save: (world: string, text: string, version: string) => ask(client.PUT('/api/world-files/{world}', { ...named(world), body: { text, version } })),
  remove: (world: string) => ask(client.DELETE('/api/world-files/{world}', named(world))),
  earlier: (world: string, number: number) => ask(client.GET('/api/world-files/{world}/versions/{number}', { params: { path: { world, number } } })),
  play: (world: string, body: Trial) => ask(client.POST('/api/world-files/{world}/try', { ...named(world), body })),
  archive: (world: string) => ask(client.GET('/api/world-files/{world}/archive', { ...named(world), parseAs: 'blob' })),
  /** `character` is the slug of the one whom a picture shows. */
  attach: (world: string, kind: AttachmentKind, file: Blob, character?: string) =>
    ask(client.POST('/api/world-files/{world}/files', { params: { path: { world }, query: character ? { kind, character } : { kind } }, ...fileBody(file) })),
};
