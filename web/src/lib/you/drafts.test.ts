import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { clearDrafts, handOverDrafts, loadDraft, saveDraft } from './drafts';

/** Like a browser's storage, where stored items are its own keys. */
class FakeStorage {
  [key: string]: unknown;
  getItem(key: string): unknown {
    return this[key] ?? null;
  }
  setItem(key: string, value: string): void {
    this[key] = value;
  }
  removeItem(key: string): void {
    delete this[key];
  }
}

describe('a draft', () => {
  beforeEach(() => void vi.stubGlobal('sessionStorage', new FakeStorage()));
  afterEach(() => void vi.unstubAllGlobals());

  it('is stored per account and talk', () => {
    saveDraft('ann', 'one', { draft: 'Hello' });
    expect([loadDraft('ann', 'one'), loadDraft('ann', 'two'), loadDraft('ben', 'one')]).toEqual([{ draft: 'Hello' }, null, null]);
    clearDrafts();
    expect(Object.keys(sessionStorage)).toEqual([]);
  });

  it('moves from a guest to their new account', () => {
    saveDraft('guest', 'one', { draft: 'Hello' });
    handOverDrafts('guest', 'ann');
    handOverDrafts('ann', 'ann');
    expect([loadDraft('guest', 'one'), loadDraft('ann', 'one')]).toEqual([null, { draft: 'Hello' }]);
  });

  it('is null if the browser has no storage', () => {
    vi.stubGlobal('sessionStorage', undefined);
    saveDraft('ann', 'one', {});
    clearDrafts();
    expect(loadDraft('ann', 'one')).toBeNull();
  });
});
