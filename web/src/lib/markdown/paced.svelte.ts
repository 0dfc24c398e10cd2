// Throttles a streaming text for display. Pieces that arrive within one frame are rendered
// together.

import { flushSync, untrack } from 'svelte';

/**
 * After each render, wait this many times as long as it took, so that a slow phone still responds
 * to input.
 */
const REST_PER_WORK = 4;
/** Caps the wait, so that one slow render doesn't freeze the text. */
const REST_MS_MAX = 200;

/**
 * Follows `text` at most once per frame while `isGrowing`, and immediately otherwise. Call it
 * during component initialisation.
 */
export function paced(text: () => string, isGrowing: () => boolean): { readonly text: string } {
  let drawn = $state(untrack(text));
  let frame: number | null = null;
  let restsUntil = 0;

  function draw(): void {
    const start = performance.now();
    if (start < restsUntil) {
      frame = requestAnimationFrame(draw);
      return;
    }
    frame = null;
    flushSync(() => (drawn = text()));
    // Reading a size forces layout now, so that it is included in the measured time.
    void document.body.offsetHeight;
    const end = performance.now();
    restsUntil = end + Math.min(REST_MS_MAX, REST_PER_WORK * (end - start));
  }

  $effect(() => {
    const latest = text();
    if (isGrowing()) frame ??= requestAnimationFrame(draw);
    else drawn = latest;
  });
  $effect(() => () => {
    if (frame !== null) cancelAnimationFrame(frame);
  });

  return {
    get text() {
      return isGrowing() ? drawn : text();
    },
  };
}
