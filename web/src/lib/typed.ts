// Keeps what was typed into a sheet that the user closes, and puts it back when the sheet is opened again.

import { perVisitor } from './me.svelte';

type TextField = HTMLInputElement | HTMLTextAreaElement;

interface TypedText {
  label: string;
  text: string;
  /** What the field held before, also when its form was sent. Fields with one label, such as the names of two personas, differ in this. */
  earlier: string[];
}

/** A key or a password is never kept. Nor is anything in a form with `autocomplete="off"`, such as the address that a key is sent to. */
const FIELDS = ':is(textarea, input:is(:not([type]), [type=text], [type=url])):not([readonly], form[autocomplete=off] *)';

/** By the sheet's address and title. */
const kept = perVisitor(() => new Map<string, TypedText[]>());

const labelOf = (field: TextField): string => field.ariaLabel ?? field.labels?.[0]?.textContent ?? field.placeholder;

export class TypedTexts {
  readonly #touched = new Map<TextField, string[]>();
  readonly #key: string;
  #waiting: TypedText[];

  constructor(title: string) {
    this.#key = `${location.pathname}\n${title}`;
    this.#waiting = kept().get(this.#key) ?? [];
    kept().delete(this.#key);
  }

  /** Follows the fields inside `sheet`, which may appear later. Returns a function that ends this. */
  watch(sheet: HTMLElement, onrestore: () => void): () => void {
    sheet.addEventListener('focusin', ({ target }) => {
      const field = target as TextField;
      if (field.matches(FIELDS) && !this.#touched.has(field)) this.#touched.set(field, [field.value]);
    });
    sheet.addEventListener('submit', () => {
      for (const [field, earlier] of this.#touched) earlier.push(field.value);
    });

    const restore = (): void => {
      if (this.#waiting.length === 0) return;
      for (const field of sheet.querySelectorAll<TextField>(FIELDS)) if (this.#restore(field)) onrestore();
    };
    const observer = new MutationObserver(restore);
    observer.observe(sheet, { childList: true, subtree: true });
    queueMicrotask(restore);
    return () => observer.disconnect();
  }

  /** Call it when the user closes the sheet, and not when it closes because its form was saved. */
  keep(): void {
    const changed = [...this.#touched].filter(([field, [first]]) => field.isConnected && field.value !== first);
    kept().set(this.#key, [...this.#waiting, ...changed.map(([field, earlier]) => ({ label: labelOf(field), text: field.value, earlier }))]);
  }

  #restore(field: TextField): boolean {
    const typed = this.#waiting.find(({ label, text, earlier }) => label === labelOf(field) && [text, ...earlier].includes(field.value));
    this.#waiting = this.#waiting.filter((other) => other !== typed);
    if (!typed || typed.text === field.value) return false;

    this.#touched.set(field, [field.value]);
    field.value = typed.text;
    field.dispatchEvent(new Event('input', { bubbles: true }));
    return true;
  }
}
