// The page's reader of character cards. A card fills in the form, so the user sees it before anything
// is sent. Data with no field in the form is passed along unchanged.

export interface CardWords {
  name: string;
  persona: string;
  greeting: string;
  /** Examples, the last reminder, other greetings and the lorebook, where it has any. */
  more?: Record<string, unknown>;
}

/** Larger files are not accepted as cards. */
export const CARD_BYTES_MAX = 8_000_000;
const PNG = [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a];
const MORE = ['mes_example', 'post_history_instructions', 'alternate_greetings', 'character_book'];
/** The newer form first. */
const KEYWORDS = ['ccv3', 'chara'];

/** Reads a card, a PNG picture or JSON; null if the file holds no card. */
export function readCard(bytes: Uint8Array): CardWords | null {
  const isPng = PNG.every((byte, i) => bytes[i] === byte);
  const texts = isPng ? textsOf(bytes) : new Map([['json', new TextDecoder(encodingOf(bytes)).decode(bytes)]]);
  for (const keyword of isPng ? KEYWORDS : ['json']) {
    const text = texts.get(keyword);
    const words = text === undefined ? null : wordsOf(isPng ? decoded(text) : text);
    if (words) return words;
  }
  return null;
}

/** JSON begins with an ASCII character, which is two bytes in UTF-16. */
function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff || second === 0) return 'utf-16le';
  return first === 0xfe || first === 0 ? 'utf-16be' : 'utf-8';
}

/** The `tEXt` chunks of a PNG, by keyword. */
function textsOf(bytes: Uint8Array): Map<string, string> {
  const texts = new Map<string, string>();
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const latin = new TextDecoder('latin1');
  for (let at = PNG.length; at + 12 <= bytes.length; ) {
    const length = view.getUint32(at);
    const end = at + 8 + length;
    if (end + 4 > bytes.length) break;
    if (latin.decode(bytes.subarray(at + 4, at + 8)) === 'tEXt') {
      const [keyword = '', text = ''] = latin.decode(bytes.subarray(at + 8, end)).split('\0', 2);
      texts.set(keyword, text);
    }
    at = end + 4;
  }
  return texts;
}

function decoded(base64: string): string {
  try {
    return new TextDecoder().decode(Uint8Array.from(atob(base64), (char) => char.charCodeAt(0)));
  } catch {
    return '';
  }
}

function wordsOf(json: string): CardWords | null {
  let card: unknown;
  try {
    card = JSON.parse(json);
  } catch {
    return null;
  }
  if (typeof card !== 'object' || card === null) return null;
  // Version 1 cards have their fields at the top level, later versions under `data`.
  const data = (card as { data?: unknown }).data;
  const outer = card as Record<string, unknown>;
  const fields = (typeof data === 'object' && data !== null ? data : card) as Record<string, unknown>;
  // The first of these that isn't empty. Pygmalion and text-generation-webui use their own field names.
  const text = (...keys: string[]): string => {
    const said = keys.map((key) => fields[key]).filter((value) => typeof value === 'string');
    return said.map((value) => value.trim()).find((value) => value !== '') ?? '';
  };
  const name = text('name', 'char_name') || (typeof outer.name === 'string' ? outer.name.trim() : '');
  if (name === '') return null;
  const persona = [
    text('system_prompt'),
    text('description', 'char_persona', 'context'),
    text('personality'),
    text('scenario', 'world_scenario'),
  ];
  // Macros stay: the server fills them for each talk.
  const greeting = text('first_mes', 'char_greeting', 'greeting');
  const words = { name, persona: persona.filter((part) => part !== '').join('\n\n'), greeting };
  const more = MORE.filter((key) => fields[key]).map((key) => [key, fields[key]]);
  return more.length === 0 ? words : { ...words, more: Object.fromEntries(more) };
}
