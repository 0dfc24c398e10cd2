import { expect, it } from 'vitest';
import { inFieldWords } from './wording';

const LABELS: Record<string, string> = { '/mechanics/aside/by': 'Who comments', '/mechanics/travel': 'Travel', '/facts/0/text': 'Fact' };

it.each([
  ['/mechanics/aside', "[mechanics.aside] has no 'by'", 'add the line by = ".."', ['“Who comments” is not filled in yet']],
  ['/facts/0/text', "'text' is empty", null, ['“Fact” is empty']],
  ['/mechanics/aside/by', "[mechanics.aside] by names 'bob'", "did you mean 'bo'?", ["“Who comments” names 'bob'", "did you mean 'bo'?"]],
  ['/characters/0', "'Ada' has no place, but [mechanics.travel] needs one", 'add place = ".."', ["'Ada' has no place, but “Travel” needs one"]],
  ['/routing/queue', "'queue' is empty", 'write queue = ".."', ["'queue' is empty", 'write queue = ".."']],
])('a problem at %s names the field if there is one', (pointer, message, help, words) => {
  expect(inFieldWords({ pointer, message, help }, (place) => LABELS[place])).toEqual(words);
});
