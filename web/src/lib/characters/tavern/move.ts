// Plans the import of a user's folder from SillyTavern: first the personas, then the cards, and then the chats that need both.

import { ask, client, Refusal } from '../../api/client';
import { fittedPicture } from '../../editor/files';
import { sentence } from '../../editor/requests';
import { plural } from '../../format';
import { sessions } from '../../talks/sessions';
import { personas } from '../../you/personas.svelte';
import { addCardOnce } from '../card';
import type { PickedFile } from '../dropped';
import { checkReadable, type ImportPlan, type ImportResult, type ImportStep, type StepResult, stored, unsent } from '../steps';
import { completed, lastDate, personaOf } from './chats';
import { stemOf, type TavernFolder } from './folder';
import { linkedLorebook, readGroup, readPersonas, type TavernGroup, type TavernPersona } from './readers';

const PERSONA_CHARS_MAX = 4_000;
const UNUSED = 'Parlor has no use for presets, themes, expressions, backups and keys. They have not left this browser.';

interface FoundChat {
  picked: PickedFile;
  kind: 'chat' | 'group chat';
  title: string;
  /** The file names of its cards, without their endings. */
  cards: string[];
  note?: string | undefined;
}

export class TavernMove implements ImportPlan {
  steps: ImportStep[] = [];

  /** The ids of the characters, by the file names of their cards. */
  #characters = new Map<string, string>();
  /** The ids of the personas, by the file names of their pictures. Several may have the same name. */
  #personas = new Map<string, string>();
  #linkedLorebooks = new Set<string>();
  #unsent: ImportResult[] = [];

  private constructor(readonly folder: TavernFolder) {}

  /** Reads the folder, and sends nothing yet. */
  static async plan(folder: TavernFolder): Promise<TavernMove> {
    const move = new TavernMove(folder);
    const cards = folder.cards
      .toSorted((a, b) => a.path.localeCompare(b.path))
      .map((picked): ImportStep => ({ path: picked.path, kind: 'character', send: () => move.#sendCard(picked) }));
    move.steps = [...(await move.#personaSteps()), ...cards, ...(await move.#chatSteps())];
    return move;
  }

  leftOut(): ImportResult[] {
    const { lorebooks, others } = this.folder;
    const unnamed = [...lorebooks].filter(([name]) => !this.#linkedLorebooks.has(name));
    return [
      ...this.#unsent,
      ...unnamed.map(([, { path }]) => unsent(path, 'No imported card names these lorebooks. You can add one to a character, under Lorebook in its editor.')),
      ...[...others].map(([name, files]) => ({ ...unsent(files > 1 ? `${name} (${plural(files, 'file')})` : name, UNUSED), files })),
    ];
  }

  async #personaSteps(): Promise<ImportStep[]> {
    const { settings } = this.folder;
    if (settings === null) return [];
    try {
      const found = await readPersonas(settings.file);
      return found.map((persona) => ({ path: `The persona ${persona.name}`, kind: 'persona', send: () => this.#sendPersona(persona) }));
    } catch (error) {
      this.#unsent.push(unsent(settings.path, `${sentence(error)} So the personas can’t be read.`, 'failed'));
      return [];
    }
  }

  /** The oldest chat comes first, because lists show the latest import first. */
  async #chatSteps(): Promise<ImportStep[]> {
    const chats = this.folder.chats.map(({ of, picked }): FoundChat => ({ picked, kind: 'chat', title: stemOf(picked.path), cards: [of] }));
    const dated = [];
    for (const chat of [...chats, ...(await this.#groupChats())]) dated.push({ chat, date: await lastDate(chat.picked.file) });

    return dated.sort((a, b) => a.date - b.date).map(({ chat }) => ({ path: chat.picked.path, kind: chat.kind, send: () => this.#sendChat(chat) }));
  }

  async #groupChats(): Promise<FoundChat[]> {
    const groups: TavernGroup[] = [];
    for (const { file, path } of this.folder.groups) {
      try {
        groups.push(await readGroup(file));
      } catch (error) {
        this.#unsent.push(unsent(path, sentence(error), 'failed'));
      }
    }

    const found: FoundChat[] = [];
    for (const [name, picked] of this.folder.groupChats) {
      const group = groups.find(({ chats }) => chats.includes(name));
      if (group) found.push({ picked, kind: 'group chat', title: group.chats.length > 1 ? `${group.name} - ${name}` : group.name, cards: group.members, note: group.notes.get(name) });
      else this.#unsent.push(unsent(picked.path, 'No group in the folder has these chats. To bring one, import it in a chat with one of its characters.'));
    }
    return found;
  }

  async #sendPersona({ name, description: whole, avatar, isDefault }: TavernPersona): Promise<StepResult> {
    const description = [...whole].slice(0, PERSONA_CHARS_MAX).join('');
    const notes = description === whole ? [] : [`Only the first ${plural(PERSONA_CHARS_MAX, 'character')} of the description are kept.`];

    await personas().load();
    const before = personas().all ?? [];
    const is_default = isDefault && !before.some((one) => one.is_default);
    const persona = await ask(client.POST('/me/personas', { params: { query: { once: true } }, body: { name, description, is_default } }));
    this.#personas.set(avatar, persona.id);

    const picture = this.folder.avatars.get(avatar);
    try {
      if (picture && persona.picture === null) await personas().paint(persona.id, await fittedPicture(picture.file));
    } catch (error) {
      if (error instanceof Refusal && ![400, 422].includes(error.status)) throw error;
      notes.push(`Its picture is left out. ${sentence(error)}`);
    }
    await personas().load();
    return stored(!before.some(({ id }) => id === persona.id), notes);
  }

  async #sendCard({ file, path }: PickedFile): Promise<StepResult> {
    await checkReadable(file);
    const linked = await linkedLorebook(file);
    const lorebook = this.folder.lorebooks.get(linked);

    const notes: string[] = [];
    const added = await addCardOnce(file, lorebook?.file).catch((error: unknown) => {
      // A lorebook that is damaged or too large doesn't keep its character out.
      if (!lorebook || !(error instanceof Refusal) || ![400, 413].includes(error.status)) throw error;
      notes.push(`The lorebook ${linked} is left out. ${sentence(error)}`);
      return addCardOnce(file);
    });

    this.#characters.set(stemOf(path), added.character.id);
    this.#linkedLorebooks.add(linked);
    return stored(added.is_new, [...notes, ...added.warnings.map(sentence)]);
  }

  async #sendChat({ picked, kind, title, cards, note }: FoundChat): Promise<StepResult> {
    const members = [...new Set(cards.flatMap((card) => this.#characters.get(card) ?? []))];
    const [character] = members;
    if (character === undefined) return { outcome: 'failed', notes: ['The cards of these chats are not in the folder, or could not be imported.'] };

    const text = await picked.file.text();
    const whole = completed(text, note);
    // An unchanged file goes as it is, so that the server can tell its encoding.
    const file = whole === text ? picked.file : new File([whole], picked.file.name);
    const persona = this.#personas.get(personaOf(text));
    const choices = { title, separate: true, keep_dates: true, once: true, ...(persona ? { persona } : {}), ...(kind === 'group chat' ? { members: members.join() } : {}) };
    const { isNew, notes } = await sessions.import(character, file, choices);
    // Without their counts, the same notes of many chats can be listed together.
    return stored(isNew, notes.map((one) => one.replace(/: [\d,]+\.$/, '.')));
  }
}
