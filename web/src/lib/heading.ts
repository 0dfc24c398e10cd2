// A view's heading gets focus after in-page navigation, so that a screen reader announces the view
// and keyboard navigation continues from there.

import type { Attachment } from 'svelte/attachments';
import { router } from './router.svelte';

/** An attachment for a view's heading. The heading is announced again when `what` changes. */
export function heading(_what?: unknown): Attachment<HTMLElement> {
  return (element) => {
    if (!router.arriving) return;
    router.arriving = false;
    element.tabIndex = -1;
    element.focus({ preventScroll: true });
  };
}
