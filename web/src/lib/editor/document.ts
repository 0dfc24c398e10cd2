// A world file's tables as JSON, and the pointers by which forms address their values. Only the server reads and writes TOML.

export type Table = Readonly<Record<string, unknown>>;

export interface Change {
  op: 'set' | 'append' | 'remove';
  pointer: string;
  value?: unknown;
}

export const isTable = (value: unknown): value is Table => typeof value === 'object' && value !== null && !Array.isArray(value);
export const asTable = (value: unknown): Table => (isTable(value) ? value : {});
export const asList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
export const asText = (value: unknown): string => (typeof value === 'string' ? value : '');
export const isSame = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other);
export const isIndex = (key: string | undefined): boolean => /^\d+$/.test(key ?? '');

export function keysOf(pointer: string): string[] {
  const keys = pointer.split('/').slice(1);
  return keys.map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
}

/** The pointer of a key in the table at `pointer`. */
export const below = (pointer: string, key: string): string => `${pointer}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`;

/** Whether `pointer` names `place` or something inside it. */
export const isWithin = (pointer: string, place: string): boolean => pointer === place || pointer.startsWith(`${place}/`);

function child(parent: unknown, key: string): unknown {
  if (Array.isArray(parent)) return parent[Number(key)];
  return isTable(parent) && Object.hasOwn(parent, key) ? parent[key] : undefined;
}

export const valueAt = (document: unknown, pointer: string): unknown => keysOf(pointer).reduce(child, document);

/** The document as it will be after a change, so that forms show the change before the server has answered. */
export const withChange = (document: Table, change: Change): Table => asTable(changed(document, keysOf(change.pointer), change));

function changed(old: unknown, [key, ...rest]: readonly string[], change: Change): unknown {
  if (change.op === 'remove' && (key === undefined || old === undefined)) return undefined;
  if (key === undefined) return change.op === 'append' ? [...asList(old), change.value] : change.value;

  const value = changed(child(old, key), rest, change);
  if (Array.isArray(old)) return value === undefined ? old.toSpliced(Number(key), 1) : old.toSpliced(Number(key), 1, value);
  const { [key]: _, ...others } = asTable(old);
  return value === undefined ? others : { ...asTable(old), [key]: value };
}

/** Whether a pointer into a list of `before` certainly means the same entry in `after`. */
export function meansTheSame(pointer: string, before: Table, after: Table): boolean {
  const [list = '', index] = keysOf(pointer);
  if (!isIndex(index)) return true;
  const [old, now] = [asList(before[list]), asList(after[list])];
  const edited = old.flatMap((entry, at) => (isSame(entry, now[at]) ? [] : [at]));
  return old.length === now.length && (edited.length <= 1 || !edited.includes(Number(index)));
}
