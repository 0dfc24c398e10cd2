// A view's heading gets focus after in-page navigation, so that a screen reader announces the view
// and keyboard navigation continues from there.

import { router } from './router.svelte';

/** An action for a view's heading. The heading is announced again when `what` changes. */
export function heading(element: HTMLElement, _what?: unknown): { update: () => void } {
  const arrive = (): void => {
    if (!router.arriving) return;
    router.arriving = false;
    element.tabIndex = -1;
    element.focus({ preventScroll: true });
  };
  arrive();
  return { update: arrive };
}
