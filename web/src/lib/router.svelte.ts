// The current location. Links are plain links, but clicking one changes the view without a page load.

import { match, type Route, withQuery } from './route';

class Router {
  route = $state<Route>(match(location.pathname));
  query = $state(new URLSearchParams(location.search));
  hash = $state(location.hash);
  /** The user navigated within the page, and the new view's heading hasn't been announced yet. */
  arriving = false;

  #path = location.pathname;
  /** How to close each open sheet, the topmost last. Each has an entry in the history, so that Back closes it. */
  #sheets: (() => void)[] = [];
  /** The address that the history was last given. It may have been replaced while a sheet was open. */
  #written = '';
  /** Going back takes a moment. These changes to the history wait for it; null if nothing has to wait. */
  #waiting: (() => void)[] | null = null;
  /** Marks the entries of the view whose sheets are open. */
  #mark = 0;

  constructor() {
    addEventListener('popstate', () => this.#popped());
    document.addEventListener('click', (event) => this.#clicked(event));
  }

  /** Navigates. `stay` leaves the focus where it is, as for a choice that changes what is beside it. */
  go(path: string, { replace = false, stay = false } = {}): void {
    const url = new URL(path, location.href);
    if (!replace) {
      this.#closeSheets(0);
      this.#dropEntries();
    }
    this.#write(() => {
      this.#written = path;
      if (replace) history.replaceState(history.state, '', path);
      else history.pushState(null, '', path);
      if (!replace && !url.hash) scrollTo(0, 0);
    });
    this.#read(url);
    if (stay) this.arriving = false;
  }

  /** Lets Back close a sheet that has just opened. Call the result when it is gone. */
  addSheet(close: () => void): () => void {
    const sheets = this.#sheets.push(close);
    this.#write(() => {
      if (sheets === 1) {
        this.#mark = Math.random();
        history.replaceState({ mark: this.#mark, sheets: 0 }, '');
      }
      this.#written = location.href;
      history.pushState({ mark: this.#mark, sheets }, '');
    });
    return () => {
      this.#sheets = this.#sheets.filter((other) => other !== close);
      this.#dropEntries();
    };
  }

  /** Changes the query of this view and leaves no trace in the history. */
  ask(query: Record<string, string>): void {
    this.go(withQuery(this.#path, query), { replace: true });
  }

  #write(change: () => void): void {
    if (this.#waiting) this.#waiting.push(change);
    else change();
  }

  /** How many sheets were open when the current entry was made; null for an entry of another view. */
  #depth(): number | null {
    const state = history.state as { mark?: number; sheets: number } | null;
    return state && state.mark === this.#mark ? state.sheets : null;
  }

  /** Leaves the entries of sheets that are no longer open. */
  #dropEntries(): void {
    const kept = this.#sheets.length;
    this.#write(() => {
      const extra = (this.#depth() ?? 0) - kept;
      if (extra <= 0) return;
      this.#waiting = [];
      history.go(-extra);
    });
  }

  #closeSheets(kept: number): void {
    for (const close of this.#sheets.splice(kept).reverse()) close();
  }

  #popped(): void {
    const waiting = this.#waiting;
    const depth = this.#depth();
    const staysInView = depth !== null && (waiting !== null || this.#sheets.length > depth);
    this.#waiting = null;

    if (staysInView) history.replaceState(history.state, '', this.#written);
    else this.#read(location);
    if (waiting === null) this.#closeSheets(depth ?? 0);
    for (const change of waiting ?? []) this.#write(change);
  }

  #read({ pathname, search, hash }: Location | URL): void {
    if (pathname !== this.#path) this.arriving = true;
    this.#path = pathname;
    this.route = match(pathname);
    this.query = new URLSearchParams(search);
    this.hash = hash;
  }

  #clicked(event: MouseEvent): void {
    if (event.defaultPrevented || event.button !== 0) return;
    if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    if (!link || link.target || link.hasAttribute('download')) return;
    const leaves = link.origin !== location.origin || /^\/(api|docs|openapi\.json)/.test(link.pathname);
    if (leaves || link.getAttribute('href')?.startsWith('#')) return;
    event.preventDefault();
    this.go(link.pathname + link.search + link.hash);
  }
}

export const router = new Router();
