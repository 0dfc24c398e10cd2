// Where the stage is drawn: in a worker, or on the main thread in browsers that can't do that.

import type { Policies } from '../install';
import { Easel, type Order } from './easel';
import type { Sheets } from './easel.worker';
import script from './easel.worker?worker&url';

export interface Studio {
  tell(order: Order): void;
  close(): void;
}

const policies = (globalThis as { trustedTypes?: Policies }).trustedTypes;
const trusted = policies?.createPolicy('parlor-worker', { createScriptURL: () => script });

/** Opens a studio that takes exclusive control of these two canvases. */
export function openStudio(notes: HTMLCanvasElement, threads: HTMLCanvasElement): Studio {
  if (!('transferControlToOffscreen' in notes)) {
    const easel = new Easel(notes, threads);
    return { tell: (order) => easel.take(order), close: () => undefined };
  }
  const worker = new Worker(trusted?.createScriptURL(script) ?? script, { type: 'module', name: 'easel' });
  const sheets: Sheets = { notes: notes.transferControlToOffscreen(), threads: threads.transferControlToOffscreen() };
  worker.postMessage(sheets, [sheets.notes, sheets.threads]);
  return { tell: (order) => worker.postMessage(order), close: () => worker.terminate() };
}
