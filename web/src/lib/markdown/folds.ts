// Remembers which folds of an answer the reader has opened or closed.

import { SvelteMap } from 'svelte/reactivity';

/** Whether a fold is open, by its path among the blocks. Folds that were never pressed are absent. */
export type Folds = SvelteMap<string, boolean>;

/** How much of an answer's source is compared to recognise it. */
const SAMPLE_CHARS = 200;

let growing: { text: string; folds: Folds } | null = null;

/** A finished answer replaces the growing one with a new component, which has to take over its folds. */
export function handOverFolds(text: string, folds: Folds): void {
  growing = folds.size > 0 ? { text, folds } : null;
}

export function foldsFor(text: string): Folds {
  if (growing === null || !text.includes(growing.text.slice(0, SAMPLE_CHARS).trim())) return new SvelteMap();
  const { folds } = growing;
  growing = null;
  return folds;
}
