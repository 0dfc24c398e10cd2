// The check speaks of a file's tables and keys. Beside a form, its problems speak of the form's fields instead.

import type { Problem } from './requests';

/** The label of the field for a pointer, if there is one. */
export type LabelOf = (pointer: string) => string | undefined;

/** Advice on how to write the file, which doesn't help in a form. */
const FILE_SYNTAX = /[=[]|quotes|\bthe (line|key|table)\b/;

export function inFieldWords({ pointer, message, help }: Pick<Problem, 'pointer' | 'message' | 'help'>, labelOf: LabelOf): string[] {
  const parent = pointer.replace(/\/[^/]*(\/\d+)?$/, '');
  const fieldOf = (key: string): string | undefined => labelOf(`${pointer}/${key}`) ?? labelOf(`${parent}/${key}`);

  const missing = fieldOf(/ has no '(\w+)'$/.exec(message)?.[1] ?? '?');
  if (missing) return [`“${missing}” is not filled in yet`];

  const reword = (text: string): string =>
    text
      .replace(/\[+([\w.]+)\]+( \w+)?/g, (whole, table: string, word: string = '') => {
        const place = `/${table.replaceAll('.', '/')}`;
        const field = labelOf(`${place}/${word.trim()}`);
        return field ? `“${field}”` : labelOf(place) ? `“${labelOf(place)}”${word}` : whole;
      })
      .replace(/is not an? (\w+)(?=:|$)/, (whole, key: string) => (fieldOf(key) ? `can’t be used for “${fieldOf(key)}”` : whole))
      .replace(/'(\w+)'/g, (whole, key: string) => (fieldOf(key) ? `“${fieldOf(key)}”` : whole));

  const isInForm = reword(message) !== message || labelOf(pointer) !== undefined;
  const advice = reword(help ?? '');
  return advice === '' || (isInForm && FILE_SYNTAX.test(advice)) ? [reword(message)] : [reword(message), advice];
}
