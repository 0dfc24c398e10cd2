// What went wrong, in words for a visitor. The server's own messages are for programs and operators: they name
// settings, routes and commands.

import { Refusal } from './client';

const FOR_OPERATORS = /[=`[\]]|--\w|\b(GET|POST|PUT|PATCH|DELETE) \/|\/api\/|Bearer|\bparlor [a-z]+|\w_\w/;

function byStatus(status: number): string {
  if (status === 401) return 'Sign in to see this.';
  if (status === 403) return 'This is not open to visitors.';
  if (status === 404) return 'It doesn’t exist, or it was removed.';
  if (status === 429) return 'Too much is going on at once. Try again in a moment.';
  return status >= 500 ? 'The server has a problem. Try again in a moment.' : 'That is not possible here.';
}

export function describeError(error: unknown): string {
  if (!(error instanceof Refusal)) return 'Something went wrong.';
  const { status, help } = error;
  const message = error.message.slice(help?.length ?? 0).trimStart();
  // A visitor's remedy may be followed by one for operators.
  const forVisitors = [message, message.split(', or ', 1)[0] ?? ''].find((words) => !FOR_OPERATORS.test(words));
  return afterHelp(error, status >= 500 || forVisitors === undefined ? byStatus(status) : asSentences(forVisitors));
}

/** The words for a refusal, after the help that a refused line about a danger gets. */
export const afterHelp = ({ help }: Refusal, words: string): string => (help === undefined ? words : `${help}\n\n${words}`);

/** A message of the server, with a capital at the start of each paragraph and a full stop at its end. */
export function asSentences(message: string): string {
  return message.replace(/(?<=^|\n\n)./g, (first) => first.toUpperCase()) + (/[.?!]$/.test(message) ? '' : '.');
}
