// A text that grows piece by piece, as the page shows it: pieces that come within one frame are drawn together.

import { flushSync, untrack } from 'svelte';

/** After a drawing the page rests this many times as long as it took, so that a slow phone still takes keys and taps. */
const REST_PER_WORK = 4;
/** One slow drawing must not hold the text still. */
const REST_MS_MAX = 200;

/** Follows `text` at most once a frame while `isGrowing`, and at once otherwise. Call it while a component is set up. */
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
    // Reading a size lays the page out now, so that this counts as part of the work.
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
