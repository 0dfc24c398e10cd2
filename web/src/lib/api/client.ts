// Requests to the server, with a single error type.

import createClient from 'openapi-fetch';
import type { components, paths } from './schema';

type Schemas = components['schemas'];
export type Conversation = Schemas['Conversation'];
export type ConversationKind = Schemas['ConversationKind'];
export type ConversationStatus = Schemas['ConversationStatus'];
export type Message = Schemas['Message'];
export type World = Schemas['World'];
export type Character = Schemas['Character'];

/** One page of a list. */
export interface List<T> {
  items: T[];
  nextCursor: string | null;
}

/** The server refused, or did not answer at all (`code` is `offline` then). */
export class Refusal extends Error {
  constructor(
    readonly code: string,
    readonly status: number,
    detail: string,
    /** Where to get help, if a line about a danger was refused. The detail begins with it. */
    readonly help?: string,
  ) {
    super(detail);
  }
}

/** How long an answer may take. */
const ANSWER_MS_MAX = 20_000;
/** A local model may take minutes to begin; the server gives up sooner than this. */
const SLOW_ANSWER_MS_MAX = 3_600_000;
/** The routes that wait for a model, or that carry a world's files. */
const SLOW = /^\/api\/(model|world-files\/.+\/archive$)/;
/** The routes whose JSON may hold a whole card or world. */
const FILE_IN_JSON = /^\/api\/(characters|world-files)(\/|$)/;

/** The token sent with the cookie on every request that changes something; null while nobody is signed in. */
export const csrf: {
  token: string | null;
  /** Fetches a new token; false if there is none for the same person. */
  renew: () => Promise<boolean>;
} = { token: null, renew: () => Promise.resolve(false) };
const CSRF = 'x-parlor-csrf';

export const client = createClient<paths>({
  baseUrl: '/',
  fetch: async (request) => {
    const again = request.method === 'GET' ? null : request.clone();
    const answer = await send(request);
    // Somebody signed in again in another tab.
    if (again === null || !(await isStale(answer)) || !(await csrf.renew())) return answer;
    return send(again);
  },
});

function send(request: Request): Promise<Response> {
  if (csrf.token !== null && request.method !== 'GET') request.headers.set(CSRF, csrf.token);
  // An upload may take as long as it needs, because the server ends one that stalls.
  if (isUpload(request)) return fetch(request);
  const isSlow = SLOW.test(new URL(request.url).pathname);
  return fetch(request, { signal: AbortSignal.timeout(isSlow ? SLOW_ANSWER_MS_MAX : ANSWER_MS_MAX) });
}

function isUpload({ method, headers, url }: Request): boolean {
  if (method === 'GET' || method === 'DELETE') return false;
  return headers.get('content-type') === 'application/octet-stream' || FILE_IN_JSON.test(new URL(url).pathname);
}

async function isStale(answer: Response): Promise<boolean> {
  if (answer.status !== 403) return false;
  const problem = (await answer.clone().json().catch(() => null)) as { code?: unknown } | null;
  return problem?.code === 'csrf';
}

interface Answer<T> {
  data?: T;
  error?: unknown;
  response: Response;
}

/** The data of an answer, or a {@link Refusal}. */
export async function ask<T>(answer: Promise<Answer<T>>): Promise<T> {
  let settled: Answer<T>;
  try {
    settled = await answer;
  } catch (cause) {
    throw unanswered(cause);
  }
  if (settled.data !== undefined) return settled.data;
  // Success, with no body.
  if (settled.response.status === 204) return undefined as T;
  throw refusal(settled.response.status, settled.error);
}

function unanswered(cause: unknown): Refusal {
  const late = cause instanceof DOMException && cause.name === 'TimeoutError';
  return new Refusal(
    'offline',
    0,
    late ? 'The server has not answered in time.' : 'The server can’t be reached.',
  );
}

function refusal(status: number, problem: unknown): Refusal {
  const { code, detail, help } = (problem ?? {}) as { code?: unknown; detail?: unknown; help?: unknown };
  return new Refusal(
    typeof code === 'string' ? code : 'unknown',
    status,
    typeof detail === 'string' ? detail : `The server answered with status ${status}.`,
    typeof help === 'string' ? help : undefined,
  );
}

/** Whether a retry may succeed. */
export const isPassing = (error: unknown): boolean =>
  error instanceof Refusal && (error.status === 0 || error.status === 429 || error.status >= 500);

/** What went wrong, in words for the user. */
export function describe(error: unknown): string {
  if (error instanceof Refusal) return error.message;
  return error instanceof Error ? error.message : 'Something went wrong.';
}
