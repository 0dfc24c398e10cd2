// Lines that the server does not have yet. They stay in this tab when the page is loaded again, somebody
// leaves the table, or has to sign in again; ids make it harmless to say them twice.

export interface WaitingLine {
  id: string;
  text: string;
}

/** What waits in one talk. */
export interface WaitingTalk {
  /** Id of the character. */
  character: string;
  /** Null where the server has never been reached. */
  session: string | null;
  /** Something has been said in it. */
  begun: boolean;
  lines: readonly WaitingLine[];
}

/** What waits in rooms is kept under keys that begin with it. */
export const TRAY_KEY = 'parlor.waiting';

/** What waits of one person. */
export class Tray {
  constructor(
    readonly account: string,
    readonly storage: Pick<Storage, 'getItem' | 'setItem'> = sessionStorage,
  ) {}

  /** What waits in a session; without one, in a talk with this character that has not begun. */
  find(character: string, session: string | null): WaitingTalk | null {
    const isIt = (talk: WaitingTalk): boolean =>
      session === null ? talk.character === character && !talk.begun : talk.session === session;
    return this.#talks().find(isIt) ?? null;
  }

  /** Keeps this in place of what waited in the same talk. */
  keep(talk: WaitingTalk): void {
    const isOther = ({ character, session }: WaitingTalk): boolean =>
      character !== talk.character || (session !== null && session !== talk.session);
    const talks = [...this.#talks().filter(isOther), ...(talk.lines.length > 0 ? [talk] : [])];
    try {
      this.storage.setItem(TRAY_KEY, JSON.stringify({ account: this.account, talks }));
    } catch {
      // A browser that keeps nothing, or has no room: the lines wait as long as the page is open.
    }
  }

  #talks(): WaitingTalk[] {
    try {
      const kept = JSON.parse(this.storage.getItem(TRAY_KEY) ?? 'null') as { account: string; talks: WaitingTalk[] } | null;
      return kept?.account === this.account ? kept.talks : [];
    } catch {
      return [];
    }
  }
}

/** Nothing is kept of who leaves. */
export function clearTray(): void {
  for (const key of Object.keys(sessionStorage)) {
    if (key.startsWith(TRAY_KEY)) sessionStorage.removeItem(key);
  }
}
