// Tells from a file's content what it is, so that settings, presets and keys never leave the browser. It knows only the
// marks of the formats that the server reads, which still decides whether a file is valid.

import { Refusal } from './client';

export type FileKind = 'card' | 'chat' | 'lorebook' | 'world';

type Members = Record<string, unknown>;

/** No card or chat that the server takes is a longer text. */
const TEXT_BYTES_MAX = 64 << 20;
/** The list of an archive's files is at its end. */
const ZIP_LIST_BYTES_MAX = 8 << 20;
const PNG_SIGNATURE_BYTES = 8;

const NAMES = ['name', 'char_name', 'realname', 'real_name', 'display_name', 'username', 'user_name'];
/** Fields that only a character has, in a card or in another program's format. */
const CHARACTER_FIELDS = ['first_mes', 'mes_example', 'personality', 'char_persona', 'char_greeting', 'first_message', 'greeting', 'persona', 'bio', 'user_char'];
/** Presets and packages have such texts too, so they count only in a file with nothing but a card's fields. */
const COMMON_TEXTS = ['description', 'scenario', 'system_prompt', 'context'];
const OTHER_CARD_FIELDS = ['name', 'tags', 'avatar', 'creator', 'creator_notes', 'alternate_greetings', 'example_dialogue', 'character_book', 'extensions'];

const isObject = (value: unknown): value is Members => typeof value === 'object' && value !== null && !Array.isArray(value);
const hasAny = (object: Members, keys: readonly string[]): boolean => keys.some((key) => key in object);

/** Decodes each byte as one character. */
const asBytes = (bytes: AllowSharedBufferSource): string => new TextDecoder('latin1').decode(bytes);

/** Null for anything else, such as a plain picture. */
export async function kindOf(file: Blob): Promise<FileKind | null> {
  const start = asBytes(await file.slice(0, 12).arrayBuffer());
  if (start.startsWith('PNG', 1)) return pngTexts(await file.arrayBuffer()).some(({ keyword }) => keyword === 'chara' || keyword === 'ccv3') ? 'card' : null;
  // Risu appends a card's archive to a JPEG or a WebP.
  if (/^(PK|ÿØÿ|RIFF)/.test(start)) return kindOfArchive(file);
  return file.size > TEXT_BYTES_MAX ? null : kindOfText(decode(new Uint8Array(await file.arrayBuffer())));
}

/** Refuses a file that is no card, chat or lorebook. If it is the wrong one of these, the server says what to do with it. */
export async function checkRecognised(file: Blob): Promise<void> {
  const kind = await kindOf(file);
  if (kind === null || kind === 'world') throw unrecognised('a character card, a chat or a lorebook');
}

export const unrecognised = (what: string): Refusal => new Refusal('unrecognised_file', 400, `It is not ${what}, or it is damaged. It has not left this browser.`);

/** A PNG's text chunks. `text` is all that follows the keyword, which is the plain text only in a chunk of the type `tEXt`. */
export function pngTexts(png: ArrayBuffer): { type: string; keyword: string; text: Uint8Array }[] {
  const view = new DataView(png);
  const bytes = new Uint8Array(png);
  const texts = [];

  // A chunk has a length, a type, its data and a checksum. All but the data have four bytes.
  for (let at = PNG_SIGNATURE_BYTES; at + 12 <= bytes.length; at += 12 + view.getUint32(at)) {
    const type = String.fromCharCode(...bytes.subarray(at + 4, at + 8));
    if (!['tEXt', 'zTXt', 'iTXt'].includes(type)) continue;
    const data = bytes.subarray(at + 8, at + 8 + view.getUint32(at));
    const end = Math.max(0, data.indexOf(0));
    texts.push({ type, keyword: asBytes(data.subarray(0, end)).toLowerCase(), text: data.subarray(end + 1) });
  }
  return texts;
}

async function kindOfArchive(file: Blob): Promise<FileKind | null> {
  const list = asBytes(await file.slice(-ZIP_LIST_BYTES_MAX).arrayBuffer());
  // An entry has a signature of 4 bytes, the length of its name at byte 28, and the name at byte 46.
  const has = (name: string): boolean => new RegExp(`PK\\x01\\x02[^]{24}${String.fromCharCode(name.length, 0)}[^]{16}${name}`).test(list);
  if (has('card.json')) return 'card';
  return has('world.toml') ? 'world' : null;
}

/** Reads enough to find the keys, also in an encoding that the server refuses, so that the person gets its message. */
function decode(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if (first === 0xff || second === 0) return new TextDecoder('utf-16le').decode(bytes);
  return new TextDecoder(first === 0xfe || first === 0 ? 'utf-16be' : 'utf-8').decode(bytes);
}

function parse(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return null;
  }
}

function kindOfText(text: string): FileKind | null {
  const value = parse(text) ?? parse(text.trimStart().split('\n', 1)[0] ?? '');
  const first: unknown = Array.isArray(value) ? value[0] : value;
  if (isObject(first)) return Array.isArray(value) && isLoreEntry(first) ? 'lorebook' : kindOfObject(first);

  // A chat in a code page such as Shift JIS may not be JSON when it is read like this.
  if (/^\s*[[{]/.test(text) && text.includes('"mes":')) return 'chat';
  if (/^\s*(\[\s*world\s*\]|world\s*(\.|=\s*\{))/m.test(text)) return 'world';
  return /^(char_)?name:/m.test(text) && /^(context|greeting|char_persona|char_greeting):/m.test(text) ? 'card' : null;
}

function kindOfObject(file: Members): FileKind | null {
  if (isLorebook(file)) return 'lorebook';
  if (String(file.spec).startsWith('chara_card') || isCharacter(isObject(file.data) ? file.data : file) || 'first_mes' in file) return 'card';
  const isOfTavern = hasAny(file, ['mes', 'chat_metadata']) || ('user_name' in file && 'character_name' in file);
  return isOfTavern || (Array.isArray(file.lines) && 'character' in file) ? 'chat' : null;
}

function isCharacter(fields: Members): boolean {
  if (!hasAny(fields, NAMES)) return false;
  if (hasAny(fields, CHARACTER_FIELDS)) return true;
  return hasAny(fields, COMMON_TEXTS) && Object.keys(fields).every((key) => COMMON_TEXTS.includes(key) || OTHER_CARD_FIELDS.includes(key));
}

function isLorebook(file: Members): boolean {
  if (String(file.spec).startsWith('lorebook') || (file.type === 'risu' && Array.isArray(file.data))) return true;
  // A story of NovelAI holds its lorebook.
  const { entries } = 'scenarioVersion' in file && isObject(file.lorebook) ? file.lorebook : file;
  if (typeof entries !== 'object' || entries === null || 'first_mes' in file) return false;
  const [first] = Object.values(entries);
  return first === undefined || isLoreEntry(first);
}

function isLoreEntry(entry: unknown): boolean {
  return isObject(entry) && hasAny(entry, ['keys', 'key', 'keywords']) && hasAny(entry, ['content', 'entry', 'text']);
}
