// Adds to a chat's file what only the browser or the rest of the folder knows.

import { keyOf } from './folder';

/** The end of a chat that is searched for its last date. */
const TAIL_BYTES = 64 * 1024;
/** Inside a text, quotation marks are escaped, so these match only the members of an object. */
const SEND_DATE = /"send_date":\s*(?:"([^"]*)"|(\d+))/g;
const LOCKED_PERSONA = /"persona":\s*"([^"]+)"/;
const PERSONA_OF_LINE = /"force_avatar":\s*"[^"]*?(?:User Avatars\/|type=persona&file=)([^"&]+)/g;

/** Reads the two forms in which older versions wrote the local time, without its zone. */
function localTime(written: string): number {
  if (/^[a-z]+ \d+, \d{4} \d+:\d\d[ap]m$/i.test(written)) return Date.parse(written.replace(/([ap]m)$/i, ' $1'));
  const [, year, month, day, hour, minute, second] = /^(\d{4})-(\d+)-(\d+) ?@(\d+)h ?(\d+)m ?(\d+)s/.exec(written) ?? [];
  return new Date(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute), Number(second)).getTime();
}

/** When a chat's last line was said, in milliseconds. Copying a folder changes the times of its files, so those come second. */
export async function lastDate(chat: File): Promise<number> {
  const tail = await chat.slice(-TAIL_BYTES).text().catch(() => '');
  const [, written = '', milliseconds] = [...tail.matchAll(SEND_DATE)].at(-1) ?? [];
  return Number(milliseconds) || localTime(written) || Date.parse(written) || chat.lastModified;
}

/** The picture's file name of the persona that a chat is locked to, or else of the one that spoke last. */
export function personaOf(chat: string): string {
  const [header = ''] = chat.split('\n', 1);
  const locked = LOCKED_PERSONA.exec(header)?.[1];
  const spoke = [...chat.matchAll(PERSONA_OF_LINE)].at(-1)?.[1] ?? '';
  return keyOf(locked ?? new URLSearchParams(`file=${spoke}`).get('file') ?? '');
}

/** The chat with its local times in this browser's zone. Older groups keep a chat's `note` in their own file, and it becomes a header. */
export function completed(chat: string, note = ''): string {
  const zoned = chat.replace(SEND_DATE, (whole, written = '') => {
    const time = localTime(written);
    return Number.isNaN(time) ? whole : `"send_date":"${new Date(time).toISOString()}"`;
  });
  const [first = ''] = chat.split('\n', 1);
  const lacksHeader = first.includes('"mes":');
  return note !== '' && lacksHeader ? `${JSON.stringify({ chat_metadata: { note_prompt: note } })}\n${zoned}` : zoned;
}
