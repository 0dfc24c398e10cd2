// Finds *actions* and **stress** without the Markdown parser, for transcripts, which are on the first screen.

import { hideArithmetic, showArithmetic } from './arithmetic';
import { withoutHidden } from './tags';

export type Phrase = string | { kind: 'em' | 'strong'; phrases: Phrase[] };

/** Code, stress or an action. The asterisks must touch their words, and each kind of emphasis may contain the other. */
const MARKED = /`[^`\n]+`|\*\*(?!\s)((?:[^*\n]|\*[^*\n]+\*)+?)(?<!\s)\*\*|\*(?!\s)((?:[^*\n]|\*\*[^*\n]+\*\*)+)(?<!\s)\*/g;

function split(text: string): Phrase[] {
  const phrases: Phrase[] = [];
  let at = 0;
  for (const { 0: raw, 1: stress, 2: action, index } of text.matchAll(MARKED)) {
    const inner = stress ?? action;
    if (inner === undefined) continue;
    phrases.push(showArithmetic(text.slice(at, index)), { kind: stress ? 'strong' : 'em', phrases: split(inner) });
    at = index + raw.length;
  }
  return [...phrases, showArithmetic(text.slice(at))].filter((phrase) => phrase !== '');
}

/** The line without what its author hides. Markup other than emphasis stays as written. */
export const phrasesOf = (line: string): Phrase[] => split(hideArithmetic(withoutHidden(line).trimEnd()));
