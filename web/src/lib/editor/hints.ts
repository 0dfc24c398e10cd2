// What the world file's JSON Schema says about a key.

import { asList, asTable, asText, isTable, keysOf, type Table, valueAt } from './document';

export interface Hint {
  description: string;
  /** The value that applies without the key. */
  fallback: unknown;
  minimum: number | undefined;
  maximum: number | undefined;
  isWhole: boolean;
  /** The keys that a table may have. */
  keys: string[];
}

export function hintAt(schema: Table, pointer: string): Hint {
  const resolved = (node: unknown): Table => {
    const { $ref, ...own } = asTable(node);
    return typeof $ref === 'string' ? { ...asTable(valueAt(schema, $ref.slice(1))), ...own } : own;
  };
  const inside = ({ properties, items, additionalProperties }: Table, key: string): Table =>
    resolved([asTable(properties)[key], items, additionalProperties].find(isTable));
  const node = keysOf(pointer).reduce(inside, schema);

  const number = (value: unknown): number | undefined => (typeof value === 'number' ? value : undefined);
  return {
    description: asText(node.description).replaceAll('\n', ' '),
    fallback: node.default,
    minimum: number(node.minimum),
    maximum: number(node.maximum),
    isWhole: [node.type, ...asList(node.type)].includes('integer'),
    keys: Object.keys(asTable(node.properties)),
  };
}
