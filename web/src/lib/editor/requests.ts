// The editor's requests to the server.

import { ask, client, describe, Refusal } from '../api/client';
import { checkRecognised } from '../api/recognise';
import type { components } from '../api/schema';
import { fileBody } from '../api/upload';
import type { Change } from './document';
import { worlds } from '../worlds.svelte';

type Schemas = components['schemas'];
export type SavedFile = Schemas['SavedWorldFile'];
export type Checked = Schemas['WorldDraft'];
export type Problem = Schemas['WorldDraftProblem'];
export type Consequence = Schemas['WorldDraftConsequence'];
export type Trial = Schemas['WorldTrialRequest'];
export type NewWorld = Schemas['NewWorldRequest'];
export type IfTaken = 'ask' | 'replace' | 'beside';
export type AttachmentKind = 'card' | 'lorebook' | 'picture';

/** A new world was refused because of mistakes in its file. */
export class InvalidWorld extends Refusal {
  constructor(readonly problems: readonly Problem[]) {
    super('invalid_world', 422, 'The world was not made, because its file has problems.');
  }
}

/** The world whose name an upload has. */
export interface TakenName {
  name: string;
  /** False if the server has only its data. */
  present: boolean;
  /** The upload is a version of that very world. */
  same: boolean;
  /** What is stored for it, in words. */
  waiting: string;
  consequences: string[];
  /** Why it can't be replaced. */
  obstacle: string | null;
}

/** An upload was not used yet, because the server has or had a world of its name. */
export class NameIsTaken extends Refusal {
  constructor(readonly taken: TakenName) {
    super('name_taken', 409, 'The server has or had a world of this name.');
  }
}

/** The server's own words as a sentence. They are written for operators, so none are left out. */
export function sentence(what: unknown): string {
  const whole = typeof what === 'string' ? what : describe(what);
  // The server names its settings in brackets, which only an operator can use.
  const text = worlds.isOperator ? whole : whole.replace(/ \([^()]*\w_\w[^()]*\)/g, '');
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.?!]$/.test(text) ? '' : '.');
}

const named = (world: string) => ({ params: { path: { world } } });

async function made(request: Promise<{ data?: SavedFile; error?: unknown; response: Response }>): Promise<SavedFile> {
  const answer = await request.catch(() => null);
  const { code, problems } = (answer?.error ?? {}) as { code?: string; problems?: Problem[] };
  if (problems) throw new InvalidWorld(problems);
  if (code === 'name_taken') throw new NameIsTaken(answer?.error as TakenName);
  return ask(request);
}

/** A packed world, and why the page of another server would refuse it, if it would. */
async function archive(world: string): Promise<{ file: Blob; obstacle: string | null }> {
  const request = client.GET('/api/world-files/{world}/archive', { ...named(world), parseAs: 'blob' });
  const file = await ask(request);
  return { file, obstacle: (await request).response.headers.get('parlor-upload-obstacle') };
}

/** A picture comes from `fittedPicture`, and `character` is the slug of the one whom it shows. */
async function attach(world: string, kind: AttachmentKind, file: Blob, character?: string) {
  if (kind !== 'picture') await checkRecognised(file);
  return ask(client.POST('/api/world-files/{world}/files', { params: { path: { world }, query: character ? { kind, character } : { kind } }, ...fileBody(file) }));
}

export const worldFiles = {
  list: () => ask(client.GET('/api/world-files')),
  schema: () => ask(client.GET('/api/world-schema')),
  create: (body: NewWorld) => made(client.POST('/api/world-files', { body })),
  upload: (file: Blob, ifTaken: IfTaken) => made(client.POST('/api/world-uploads', { params: { query: { ifTaken } }, ...fileBody(file) })),
  read: (world: string) => ask(client.GET('/api/world-files/{world}', named(world))),
  check: (world: string, text: string, changes: Change[]) =>
    ask(client.POST('/api/world-files/{world}/check', { ...named(world), body: { text, changes } })),
  save: (world: string, text: string, version: string) => ask(client.PUT('/api/world-files/{world}', { ...named(world), body: { text, version } })),
  remove: (world: string) => ask(client.DELETE('/api/world-files/{world}', named(world))),
  earlier: (world: string, number: number) => ask(client.GET('/api/world-files/{world}/versions/{number}', { params: { path: { world, number } } })),
  play: (world: string, body: Trial) => ask(client.POST('/api/world-files/{world}/try', { ...named(world), body })),
  archive,
  readCard: (world: string, path: string) => ask(client.GET('/api/world-files/{world}/card', { params: { path: { world }, query: { path } } })),
  editCard: (world: string, path: string, body: Schemas['CardTextShape']) =>
    ask(client.POST('/api/world-files/{world}/card', { params: { path: { world }, query: { path } }, body })),
  attach,
};
