// Compares two versions of a character, and combines the changes that were made to one version in two places.

import { isSame } from '../editor/document';
import type { CardText, EditableCharacter, LoreEntry } from './card';

export type CharacterFields = CardText & Pick<EditableCharacter, 'name' | 'likes' | 'visibility'>;
export type FieldName = keyof CharacterFields;

export const FIELD_LABELS: Record<FieldName, string> = {
  name: 'Name',
  description: 'Description',
  greeting: 'Greeting',
  about: 'What everybody knows of them',
  tags: 'Tags',
  personality: 'Personality',
  scenario: 'Scenario',
  examples: 'Example dialogue',
  alternate_greetings: 'Other greetings',
  group_greetings: 'Group greetings',
  lore: 'Lorebook',
  instructions: 'System prompt',
  closing_instructions: 'Post-history instructions',
  note: 'Character’s note',
  creator: 'Creator',
  nickname: 'Nickname',
  creator_notes: 'Creator’s notes',
  likes: 'What they like to talk about',
  visibility: 'Who can talk with them',
};

export const fieldsOf = ({ name, likes, visibility, text }: EditableCharacter): CharacterFields => ({ ...text, name, likes, visibility });

export const differences = (one: CharacterFields, other: CharacterFields): FieldName[] =>
  (Object.keys(FIELD_LABELS) as FieldName[]).filter((field) => !isSame(one[field], other[field]));

/** Takes each field from the side that has changed it. A field that both have changed stays `mine`, and is a clash. */
export function combine(base: CharacterFields, mine: CharacterFields, theirs: CharacterFields): { fields: CharacterFields; clashes: FieldName[] } {
  const fields = { ...theirs };
  const clashes: FieldName[] = [];
  for (const field of differences(base, mine)) {
    const lore = field === 'lore' ? combinedLore(base.lore, mine.lore, theirs.lore) : null;
    Object.assign(fields, { [field]: lore ?? mine[field] });
    if (!lore && !isSame(base[field], theirs[field]) && !isSame(mine[field], theirs[field])) clashes.push(field);
  }
  return { fields, clashes };
}

/** Null if both have changed one entry, or if one side has fewer entries than before. */
function combinedLore(base: LoreEntry[], mine: LoreEntry[], theirs: LoreEntry[]): LoreEntry[] | null {
  if (Math.min(mine.length, theirs.length) < base.length) return null;
  if (base.some((entry, at) => !isSame(entry, mine[at]) && !isSame(entry, theirs[at]))) return null;

  const kept = theirs.map((entry, at) => (isSame(base[at], entry) ? (mine[at] ?? entry) : entry));
  const added = mine.slice(base.length).filter(({ content, keys }) => !theirs.slice(base.length).some((other) => other.content === content && isSame(other.keys, keys)));
  return [...kept, ...added];
}

/** A field as text. Of a lorebook, it has only the entries that `other` lacks. */
export function textOfField(field: FieldName, version: CharacterFields, other: CharacterFields): string {
  if (field !== 'lore') return [version[field] ?? ''].flat().join('\n') || '(empty)';

  const known = new Set(other.lore.map((entry) => JSON.stringify(entry)));
  const changed = version.lore.filter((entry) => !known.has(JSON.stringify(entry)));
  return [`Entries: ${version.lore.length}`, ...changed.map(({ name, keys, content }) => `${name || keys.join(', ')}: ${content}`)].join('\n\n');
}
