// Reads in the browser what ties SillyTavern's files together. The settings also hold addresses and passwords, so they are never sent.

import { pngTexts } from '../../api/recognise';
import { keyOf, stemOf } from './folder';

export interface TavernPersona {
  name: string;
  description: string;
  /** The name of its picture's file. */
  avatar: string;
  isDefault: boolean;
}

export interface TavernGroup {
  name: string;
  /** The file names of its cards and of its chats, without their endings. */
  members: string[];
  chats: string[];
  /** The authors' notes of its chats, which older versions kept here. */
  notes: Map<string, string>;
}

const membersOf = (value: unknown): Record<string, unknown> => (typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {});
const textOf = (value: unknown): string => (typeof value === 'string' || typeof value === 'number' ? String(value) : '');
const textsOf = (value: unknown): string[] => (Array.isArray(value) ? value.map(textOf) : []);

async function readJson(file: Blob): Promise<Record<string, unknown>> {
  const text = await file.text();
  try {
    return membersOf(JSON.parse(text));
  } catch {
    throw new Error('The file is damaged: it is not complete JSON.');
  }
}

export async function readPersonas(settingsFile: Blob): Promise<TavernPersona[]> {
  const settings = await readJson(settingsFile);
  const user = membersOf(settings.power_user);
  const descriptions = membersOf(user.persona_descriptions);
  const chosen = textOf(user.default_persona) || textOf(settings.user_avatar);

  return Object.entries(membersOf(user.personas)).map(([avatar, name]) => {
    const description = textOf(membersOf(descriptions[avatar]).description);
    // The persona that SillyTavern comes with is nobody's choice.
    const isDefault = avatar === chosen && (name !== 'User' || description !== '');
    return { name: textOf(name), description, avatar: keyOf(avatar), isDefault };
  });
}

export async function readGroup(file: Blob): Promise<TavernGroup> {
  const group = await readJson(file);
  // The oldest groups have one chat, which is named after the group's id.
  const current = textOf(group.chat_id ?? group.id);
  const chats = new Set([...textsOf(group.chats), current].map(keyOf));
  const metadata = Object.entries({ ...membersOf(group.past_metadata), [current]: group.chat_metadata });
  const notes = new Map(metadata.map(([chat, members]) => [keyOf(chat), textOf(membersOf(members).note_prompt)]));
  return { name: textOf(group.name), members: textsOf(group.members).map(stemOf), chats: [...chats], notes };
}

/** The name of the lorebook that a card links to. It is empty if there is none, or if the card is damaged, which the server reports. */
export async function linkedLorebook(card: File): Promise<string> {
  try {
    const json = /\.a?png$/i.test(card.name) ? cardInPng(await card.arrayBuffer()) : await card.text();
    return keyOf(textOf(membersOf(membersOf(membersOf(JSON.parse(json)).data).extensions).world));
  } catch {
    return '';
  }
}

/** The JSON in a PNG's text chunks. Version 3 of the card goes before version 2. */
function cardInPng(png: ArrayBuffer): string {
  const decoder = new TextDecoder();
  const texts = new Map(pngTexts(png).flatMap(({ type, keyword, text }) => (type === 'tEXt' ? [[keyword, text]] : [])));

  const binary = atob(decoder.decode(texts.get('ccv3') ?? texts.get('chara')));
  const bytes = new Uint8Array(binary.length);
  for (let at = 0; at < binary.length; at += 1) bytes[at] = binary.charCodeAt(at);
  return decoder.decode(bytes);
}
