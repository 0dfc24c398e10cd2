// What a person has written and the server does not have yet. It stays in this tab across reloads, and is private
// to them.

const PREFIX = 'parlor.waiting';
const keyOf = (account: string, name: string): string => `${PREFIX}.${account}.${name}`;

// If the browser's storage is unavailable or full, a draft lasts only while its page is open.

export function loadDraft<T>(account: string, name: string): T | null {
  try {
    return JSON.parse(sessionStorage.getItem(keyOf(account, name)) ?? 'null') as T | null;
  } catch {
    return null;
  }
}

/** Null deletes it. */
export function saveDraft(account: string, name: string, draft: object | null): void {
  try {
    if (draft === null) sessionStorage.removeItem(keyOf(account, name));
    else sessionStorage.setItem(keyOf(account, name), JSON.stringify(draft));
  } catch {
    // See above.
  }
}

function keysFrom(start: string): string[] {
  try {
    return Object.keys(sessionStorage).filter((key) => key.startsWith(start));
  } catch {
    return [];
  }
}

/** Moves a guest's drafts to their new account. */
export function handOverDrafts(guest: string, account: string): void {
  if (guest === account) return;
  for (const key of keysFrom(keyOf(guest, ''))) {
    const name = key.slice(keyOf(guest, '').length);
    saveDraft(account, name, loadDraft(guest, name));
    saveDraft(guest, name, null);
  }
}

/** Nothing is kept after signing out. */
export function clearDrafts(): void {
  for (const key of keysFrom(PREFIX)) sessionStorage.removeItem(key);
}
