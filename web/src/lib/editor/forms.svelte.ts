// What the editor's forms share: the draft, the schema's hints, which form is open, and where each problem is shown.

import { createContext, tick, untrack } from 'svelte';
import { SvelteMap } from 'svelte/reactivity';
import { asList, asTable, asText, isIndex, isWithin, keysOf, type Table, valueAt } from './document';
import type { Draft } from './draft.svelte';
import { type Hint, hintAt } from './hints';
import { type Problem, sentence } from './requests';
import { type Section, sectionOf } from './sections';
import { inFieldWords } from './wording';

/** Something that a key can name. `value` is written, and `also` are other ways to write it. */
export interface Option {
  value: string;
  label: string;
  also?: readonly string[];
}

export interface Member {
  name: string;
  /** Null for a new name while the file has problems. */
  slug: string | null;
}

const withoutIndexes = (pointer: string): string => pointer.replace(/\/\d+(?=\/|$)/g, '');

export class Forms {
  tab = $state<Section | 'Text'>('World');
  /** The index of each list's open entry, by the list's pointer. */
  readonly opened = new SvelteMap<string, number>();
  /** The addresses of the pictures that were chosen during this visit, by slug. */
  readonly pictures = new SvelteMap<string, string>();
  /** The elements that show problems, by their pointer. */
  readonly #places = new SvelteMap<string, HTMLElement>();

  /** The labels of the fields that have been shown, by their pointers without indexes. */
  readonly #labels = new SvelteMap<string, string>();

  readonly cast: readonly Member[];

  constructor(
    readonly draft: Draft,
    readonly schema: Table,
  ) {
    this.cast = $derived(
      this.entries('/characters').map(({ name, slug }) => ({ name: asText(name), slug: asText(slug) || (draft.slugs.get(asText(name)) ?? null) })),
    );
  }

  value(pointer: string): unknown {
    return valueAt(this.draft.document, pointer);
  }

  entries(list: string): Table[] {
    return asList(this.value(list)).map(asTable);
  }

  hint(pointer: string): Hint {
    return hintAt(this.schema, pointer);
  }

  /** A name for a new entry of a list, with a number if `name` is taken. */
  freeName(list: string, name: string, joint = ' '): string {
    const taken = new Set(this.entries(list).map((entry) => entry.name));
    let free = name;
    for (let number = 2; taken.has(free); number += 1) free = `${name}${joint}${number}`;
    return free;
  }

  get dialects(): Option[] {
    return Object.entries(asTable(this.value('/dialects'))).map(([name, dialect]) => ({
      value: name,
      label: `${asTable(dialect).kind === 'llm' ? 'A language model' : 'A script'} (${name})`,
    }));
  }

  get places(): Option[] {
    return this.entries('/places').map(({ name, slug }) => ({ value: asText(name), label: asText(name), also: [asText(slug)] }));
  }

  /** The characters by their slugs. */
  get characters(): Option[] {
    return this.cast.map(({ name, slug }) => ({ value: slug ?? name, label: name, also: [name] }));
  }

  /** Everything by which a fact or an action can name characters. */
  get audiences(): Option[] {
    const groups = new Set(this.entries('/characters').flatMap(({ groups }) => asList(groups).map(asText)));
    return [
      ...this.cast.map(({ name, slug }) => ({ value: name, label: name, also: [slug ?? name] })),
      ...[...groups].map((group) => ({ value: group, label: `The group ${group}` })),
      ...this.places.map((place) => ({ ...place, label: `Those who live at ${place.label}` })),
    ];
  }

  get facts(): Option[] {
    return this.entries('/facts').flatMap(({ id }) => (typeof id === 'string' ? [{ value: id, label: id }] : []));
  }

  /** The values that the world declares. */
  get values(): { name: string; isFlag: boolean }[] {
    return Object.entries(asTable(this.value('/values'))).map(([name, value]) => ({ name, isFlag: typeof asTable(value).start === 'boolean' }));
  }

  /** An attachment for an element that shows the problems at a pointer, unless an element inside it is nearer to them. */
  place(pointer: string): (element: HTMLElement) => () => void {
    return (element) => {
      untrack(() => this.#places.set(pointer, element));
      return () => {
        if (this.#places.get(pointer) === element) this.#places.delete(pointer);
      };
    };
  }

  noteLabel(pointer: string, label: string): void {
    untrack(() => this.#labels.set(withoutIndexes(pointer), label));
  }

  /** A problem and its remedy as sentences, in the words of the forms. */
  describe(problem: Problem): string[] {
    return inFieldWords(problem, (pointer) => this.#labels.get(withoutIndexes(pointer))).map(sentence);
  }

  /** The problems that the element for this pointer shows. */
  problemsAt(pointer: string): Problem[] {
    return this.problemsWithin(pointer).filter((problem) => this.#nearest(problem.pointer) === pointer);
  }

  /** The problems at or below a pointer that belong to the open tab. */
  problemsWithin(pointer: string): Problem[] {
    return this.draft.problems.filter((problem) => isWithin(problem.pointer, pointer) && sectionOf(problem.pointer) === this.tab);
  }

  /** Opens the form for a pointer, and moves the focus to its field. False if there is no such form. */
  async reveal(pointer: string): Promise<boolean> {
    const section = sectionOf(pointer);
    if (section === null || !this.draft.isReadable) return false;
    const [list, index] = keysOf(pointer);
    this.tab = section;
    if (isIndex(index)) this.opened.set(`/${list}`, Number(index));
    await tick();

    const element = this.#places.get(this.#nearest(pointer));
    for (let fold = element?.closest('details'); fold; fold = fold.parentElement?.closest('details')) fold.open = true;
    const field = element?.querySelector<HTMLElement>('input, textarea, select') ?? element?.querySelector('button');
    field?.focus({ preventScroll: true });
    (field ?? element)?.scrollIntoView({ block: 'center' });
    return element !== undefined;
  }

  #nearest(pointer: string): string {
    let place = pointer;
    while (place !== '' && !this.#places.has(place)) place = place.slice(0, Math.max(0, place.lastIndexOf('/')));
    return place;
  }
}

export const [getForms, setForms] = createContext<Forms>();
