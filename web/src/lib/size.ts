import type { Size } from './geometry';

/** An action: reports the size of an element, at once and whenever it changes. */
export function sized(element: HTMLElement, tell: (size: Size) => void): { destroy: () => void } {
  const watcher = new ResizeObserver(([entry]) => {
    if (entry) tell({ w: Math.round(entry.contentRect.width), h: Math.round(entry.contentRect.height) });
  });
  watcher.observe(element);
  return { destroy: () => watcher.disconnect() };
}
