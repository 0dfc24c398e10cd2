// Who is signed in on this page. Scripts can't read the cookie. Requests that change something also
// send a token, which only this page knows.

import { flushSync, tick } from 'svelte';
import { ask, client, csrf, describe, Refusal } from './api/client';
import type { components } from './api/schema';
import { worlds } from './worlds.svelte';
import { clearDrafts, handOverDrafts } from './you/drafts';

export type Account = components['schemas']['Account'];
export type SignIn = components['schemas']['SignIn'];
type SignedIn = components['schemas']['SignedIn'];
export type NewAccount = Record<'username' | 'name' | 'password' | 'invitation', string>;

/** The code with which the server closes the connections of somebody who has signed out. */
const SIGNED_OUT = 4401;
/** How soon to recheck who is signed in, after the connection that reports sign-outs is lost. */
const RETRY_MS_MIN = 1_000;
const RETRY_MS_MAX = 60_000;
/** How often a page without that connection asks who is signed in. */
const POLL_MS = 30_000;

class Me {
  account = $state.raw<Account | null>(null);
  /** Whether it is known if somebody is signed in. */
  ready = $state(false);
  error = $state<string | null>(null);
  /** Who may make an account here. */
  signUp = $state<SignedIn['signUp']>('open');

  /** Identifies each successive visitor. A guest and the account they become count as different visitors. */
  visitor = $derived(this.account === null ? 'stranger' : `${this.account.id} ${this.isGuest}`);

  /** Ends when this person is signed out, wherever that is done. */
  #watch: WebSocket | null = null;
  #isPolling = false;
  #isEntering = false;
  #retryMs = RETRY_MS_MIN;
  #retry: ReturnType<typeof setTimeout> | undefined;
  /** Other tabs, which have the same cookie. */
  #tabs: BroadcastChannel | null = null;

  constructor() {
    csrf.renew = () => this.#renew();
    this.#listenToTabs();
    // Browsers cache pages that were left and restore them as they were, so no personal data may remain on one.
    addEventListener('pagehide', ({ persisted }) => persisted && this.#leave());
    addEventListener('pageshow', ({ persisted }) => persisted && void this.#comeBack());
  }

  /** The user is a guest, with no account. */
  get isGuest(): boolean {
    return Boolean(this.account?.guest);
  }

  /** What the page calls this person, after a comma; nothing where they chose no name. */
  get address(): string {
    const name = this.account?.chosenName ?? null;
    return name === null ? '' : `, ${name}`;
  }

  async load(): Promise<void> {
    try {
      this.#be(await ask(client.GET('/session')));
      this.error = null;
    } catch (error) {
      this.error = describe(error);
    }
  }

  /** Makes an account and signs in to it. A guest's talks come along. */
  signUpAs(account: NewAccount): Promise<void> {
    return this.#enter(async () => {
      await ask(client.POST('/register', { body: account }));
      return ask(client.POST('/session', { body: { username: account.username, password: account.password } }));
    });
  }

  signIn(username: string, password: string): Promise<void> {
    return this.#enter(() => ask(client.POST('/session', { body: { username, password } })));
  }

  /** Begins to talk without an account. The name is set before anything else can use the sign-in. */
  beGuest(name = ''): Promise<void> {
    return this.#enter(async () => {
      const signedIn = await ask(client.POST('/guests'));
      if (name === '') return signedIn;
      csrf.token = signedIn.csrf ?? null;
      return { ...signedIn, account: await ask(client.PATCH('/me', { body: { name } })) };
    });
  }

  /** Refetches how many lines a guest has left. */
  async recount(): Promise<void> {
    if (this.isGuest && !this.#isEntering) await this.#renew();
  }

  /** True if the error means that the server no longer knows this person. In that case, rechecks who is signed in. */
  isSignedOutBy(error: unknown): boolean {
    const isOut = error instanceof Refusal && error.status === 401;
    if (isOut && !this.#isEntering) void this.#renew();
    return isOut;
  }

  async signOut(): Promise<void> {
    await ask(client.POST('/logout', { body: { refresh_token: '' } }));
    this.#gone();
  }

  /** Deletes the account and all that belongs to it, for good, if this is its password; a guest has none. */
  async vanish(password: string): Promise<void> {
    if (!this.isGuest) await ask(client.POST('/me/password/check', { body: { password } }));
    await ask(client.DELETE('/me'));
    this.#gone();
  }

  /** Polls for a sign-out instead of keeping a connection open, until the returned function is called. */
  pollInstead(): () => void {
    const poll = (): void => void this.#poll();
    const timer = setInterval(poll, POLL_MS);
    document.addEventListener('visibilitychange', poll);
    this.#isPolling = true;
    this.#drop();

    return () => {
      clearInterval(timer);
      document.removeEventListener('visibilitychange', poll);
      this.#isPolling = false;
      // The next page may poll as well, and says so before this runs.
      queueMicrotask(() => this.account !== null && this.#watch === null && !this.#isEntering && this.#stay());
    };
  }

  /** The server says that nobody is signed in any more. */
  forget(): void {
    this.#be({ account: null, csrf: null, signUp: this.signUp });
  }

  async #enter(request: () => Promise<SignedIn>): Promise<void> {
    const guest = this.isGuest ? this.account?.id : undefined;
    // The guest's sign-in ends as part of this, which must not count as signing out.
    this.#drop();
    this.#isEntering = true;
    try {
      const signedIn = await request();
      if (guest !== undefined && signedIn.account) handOverDrafts(guest, signedIn.account.id);
      this.#be(signedIn);
      this.#tabs?.postMessage(null);
    } catch (error) {
      this.#later();
      throw error;
    } finally {
      this.#isEntering = false;
    }
  }

  /** The user has signed out: clear all their data. */
  #gone(): void {
    clearDrafts();
    this.forget();
    this.#tabs?.postMessage(null);
  }

  /** Rechecks who is signed in; true if it is the same person as before. */
  async #renew(): Promise<boolean> {
    const before = this.account?.id;
    try {
      this.#be(await ask(client.GET('/session')));
    } catch {
      this.#later();
      return false;
    }
    return before !== undefined && this.account?.id === before;
  }

  async #poll(): Promise<void> {
    const before = this.account?.id;
    if (before === undefined || this.#isEntering || document.hidden) return;
    const signedIn = await ask(client.GET('/session')).catch(() => null);
    const isOutdated = this.#isEntering || this.account?.id !== before;
    if (signedIn === null || isOutdated || signedIn.account?.id === before) return;
    clearDrafts();
    this.#be(signedIn);
  }

  #be({ account, csrf: token, signUp }: SignedIn): void {
    this.signUp = signUp;
    // What somebody may do in the worlds depends on who it is.
    if (this.ready && this.account?.id !== account?.id && worlds.all !== null) void worlds.load();
    this.account = account ?? null;
    csrf.token = token ?? null;
    this.ready = true;
    if (this.account === null) this.#drop();
    else if (this.#watch === null) this.#stay();
  }

  /** Watches for this person being signed out, and asks the server whenever that is uncertain. */
  #stay(): void {
    this.#drop();
    if (this.#isPolling) return;
    const url = new URL('/me/watch', location.href);
    url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
    const watch = new WebSocket(url);
    this.#watch = watch;
    watch.onopen = () => {
      this.#retryMs = RETRY_MS_MIN;
    };
    watch.onclose = ({ code }) => {
      if (watch !== this.#watch) return;
      this.#watch = null;
      if (code === SIGNED_OUT) {
        clearDrafts();
        void this.#renew();
      } else {
        this.#later();
      }
    };
  }

  #later(): void {
    clearTimeout(this.#retry);
    if (this.account === null) return;
    this.#retry = setTimeout(() => void this.#renew(), this.#retryMs);
    this.#retryMs = Math.min(RETRY_MS_MAX, this.#retryMs * 2);
  }

  #drop(): void {
    clearTimeout(this.#retry);
    const watch = this.#watch;
    this.#watch = null;
    watch?.close();
  }

  #listenToTabs(): void {
    this.#tabs = new BroadcastChannel('parlor.signed-in');
    this.#tabs.onmessage = () => void this.#renew();
  }

  /** Removes this person's data from the page before the browser caches it, and hides the rest. */
  #leave(): void {
    this.#drop();
    // A message makes the browser discard a cached page, even while the person is going back to it.
    this.#tabs?.close();
    this.#tabs = null;
    flushSync(() => {
      this.ready = false;
    });
    document.documentElement.style.visibility = 'hidden';
  }

  /** The page was restored from the cache: check who is signed in before showing it. */
  async #comeBack(): Promise<void> {
    this.#listenToTabs();
    await this.load();
    await tick();
    document.documentElement.style.visibility = '';
  }
}

export const me = new Me();

/** Creates state that outlives its first user. A derived would never react to state that it created itself. */
export function detached<T>(make: () => T): T {
  let made!: T;
  $effect.root(() => {
    made = make();
  });
  return made;
}

/** Returns one instance per visitor, so that nobody sees the previous visitor's data. */
export function perVisitor<T>(make: () => T): () => T {
  let kept: { visitor: string; thing: T } | null = null;
  return () => {
    if (kept?.visitor !== me.visitor) kept = { visitor: me.visitor, thing: detached(make) };
    return kept.thing;
  };
}
