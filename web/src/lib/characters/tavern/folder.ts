// Finds a user's data among the files of SillyTavern's folder. It looks only at their names.

import type { PickedFile } from '../dropped';

export interface TavernFolder {
  /** The path of the user's folder, such as `data/default-user`. It is empty if the folder's contents were dropped. */
  path: string;
  cards: PickedFile[];
  /** Each chat with the file name of its card, without the ending. */
  chats: { of: string; picked: PickedFile }[];
  groups: PickedFile[];
  /** These three are by file name, in the case of chats and lorebooks without the ending. */
  groupChats: Map<string, PickedFile>;
  lorebooks: Map<string, PickedFile>;
  avatars: Map<string, PickedFile>;
  settings: PickedFile | null;
  /** How many other files each of its folders has. Loose files are listed by their own names. */
  others: Map<string, number>;
}

const CARD_ENDING = /\.(a?png|json|charx|ya?ml)$/i;

/** A file's name as SillyTavern's other files spell it. macOS stores accents as separate characters. */
export const keyOf = (name: string): string => name.normalize('NFC');

export const stemOf = (path: string): string => keyOf(path.slice(path.lastIndexOf('/') + 1).replace(/\.[^.]*$/, ''));

/** The users' folders among these files, with that of the default user first. There is none in an ordinary folder of cards. */
export function tavernFolders(files: readonly PickedFile[]): TavernFolder[] {
  const entries = new Map<string, Set<string>>();
  const isOneFolder = new Set(files.map(({ path }) => path.split('/', 1)[0])).size === 1;
  for (const { path } of files) {
    const names = path.split('/');
    // An update of SillyTavern leaves a copy of the old data in `backups`, which counts only if it is dropped by itself.
    const backups = names.indexOf('backups', isOneFolder ? 1 : 0);
    const depth = backups === -1 ? names.length : backups;
    for (let at = 0; at < depth; at += 1) {
      const parent = names.slice(0, at).join('/');
      entries.set(parent, (entries.get(parent) ?? new Set<string>()).add(names[at] ?? ''));
    }
  }

  return [...entries]
    .filter(([, names]) => isUserFolder(names))
    .map(([path]) => sortFiles(path, files))
    .sort((a, b) => Number(b.path.endsWith('default-user')) - Number(a.path.endsWith('default-user')) || a.path.localeCompare(b.path));
}

/** A browser doesn't report empty folders, so any one of these may be missing. */
function isUserFolder(names: ReadonlySet<string>): boolean {
  return ['characters', 'chats', 'User Avatars', 'settings.json'].filter((name) => names.has(name)).length >= 2;
}

function sortFiles(path: string, files: readonly PickedFile[]): TavernFolder {
  const folder: TavernFolder = { path, cards: [], chats: [], groups: [], groupChats: new Map(), lorebooks: new Map(), avatars: new Map(), settings: null, others: new Map() };

  const prefix = path === '' ? '' : `${path}/`;
  for (const picked of files.filter((one) => one.path.startsWith(prefix))) {
    const names = picked.path.slice(prefix.length).split('/');
    const [top = '', second = ''] = names;
    const isIn = (wanted: string, depth: number, ending: RegExp): boolean => top === wanted && names.length === depth && ending.test(picked.path);
    if (names.some((name) => name.startsWith('._') || name === '.DS_Store')) continue;

    if (isIn('characters', 2, CARD_ENDING)) folder.cards.push(picked);
    else if (isIn('chats', 3, /\.jsonl$/i)) folder.chats.push({ of: keyOf(second), picked });
    else if (isIn('groups', 2, /\.json$/i)) folder.groups.push(picked);
    else if (isIn('group chats', 2, /\.jsonl$/i)) folder.groupChats.set(stemOf(second), picked);
    else if (isIn('worlds', 2, /\.json$/i)) folder.lorebooks.set(stemOf(second), picked);
    else if (isIn('User Avatars', 2, /./)) folder.avatars.set(keyOf(second), picked);
    else if (top === 'settings.json') folder.settings = picked;
    else {
      // A character's expressions are in a folder beside its card.
      const place = top === 'characters' ? `${top}/${second}` : top;
      folder.others.set(place, (folder.others.get(place) ?? 0) + 1);
    }
  }
  return folder;
}
