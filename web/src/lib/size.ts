import type { Attachment } from 'svelte/attachments';
import type { Size } from './geometry';

/** An attachment that reports the size of its element, at once and whenever it changes. */
export function sized(tell: (size: Size) => void): Attachment {
  return (element) => {
    const watcher = new ResizeObserver(([entry]) => {
      if (entry) tell({ w: Math.round(entry.contentRect.width), h: Math.round(entry.contentRect.height) });
    });
    watcher.observe(element);
    return () => watcher.disconnect();
  };
}
