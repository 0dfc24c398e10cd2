import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Refusal } from '../api/client';
import { type Change, type Table, valueAt, withChange } from './document';
import { Draft, type DraftServer, PAUSE_MS, RETRY_MS, type Unsaved } from './draft.svelte';
import type { Consequence, SavedFile } from './requests';

const textOf = (...names: string[]): string => JSON.stringify({ characters: names.map((name) => ({ name })) });

function parsed(text: string): Table | null {
  try {
    return JSON.parse(text) as Table;
  } catch {
    return null;
  }
}

/** A server whose world files are JSON. While it is slow, a check waits for `answer`. */
class FakeServer implements DraftServer {
  file: SavedFile = { world: { name: 'w', title: 'W', own: true, running: true, problem: null, hidesSolution: false }, text: textOf('Ada', 'Bo'), version: 'v', earlier: [], notes: [] };
  checks: { text: string; changes: Change[] }[] = [];
  isSlow = false;
  consequences: Consequence[] = [];
  /** What saving does to a text. */
  pin = (text: string): string => text;
  refusal: Refusal | null = null;
  #waiting: (() => void)[] = [];

  check = async (_: string, text: string, changes: Change[]) => {
    this.checks.push({ text, changes });
    if (this.isSlow) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    if (this.refusal) throw this.refusal;
    const document = parsed(text) && changes.reduce(withChange, parsed(text) ?? {});
    return { text: changes.length > 0 ? JSON.stringify(document) : text, document, problems: [], warnings: [], consequences: this.consequences, solution: [], cast: [] };
  };

  read = async () => this.file;

  save = async (_: string, text: string, version: string) => {
    if (version !== this.file.version) throw new Refusal('changed_meanwhile', 409, 'it was changed');
    return this.write(this.pin(text));
  };

  write(text: string): SavedFile {
    this.file = { ...this.file, text, version: `${this.file.version}+` };
    return this.file;
  }

  async answer(): Promise<void> {
    expect(this.#waiting).toHaveLength(1);
    this.#waiting.pop()?.();
    await vi.advanceTimersByTimeAsync(0);
  }
}

const pause = () => vi.advanceTimersByTimeAsync(PAUSE_MS);

async function opened(server = new FakeServer(), unsaved: Unsaved | null = null): Promise<[Draft, FakeServer]> {
  const draft = new Draft(server, server.file, unsaved);
  await draft.settle();
  server.checks = [];
  return [draft, server];
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('a draft', () => {
  it('shows a change at once, and sends only the last value of a key after a pause', async () => {
    const [draft, server] = await opened();
    for (const name of ['B', undefined, 'Boris']) draft.set('/characters/1/name', name);
    expect(valueAt(draft.document, '/characters/1/name')).toBe('Boris');
    expect(server.checks).toEqual([]);

    await pause();
    expect(server.checks.map(({ changes }) => changes)).toEqual([[{ op: 'set', pointer: '/characters/1/name', value: 'Boris' }]]);
    expect(draft.text).toBe(textOf('Ada', 'Boris'));
  });

  it('keeps what is typed into a field while an older value is on its way', async () => {
    const [draft, server] = await opened();
    server.isSlow = true;
    draft.set('/characters/1/name', 'Bor');
    await pause();
    draft.set('/characters/1/name', 'Boris');
    await pause();

    await server.answer();
    expect(valueAt(draft.document, '/characters/1/name')).toBe('Boris');
    await server.answer();
    expect(draft.text).toBe(textOf('Ada', 'Boris'));
  });

  it('keeps both a change that is on its way and what is typed into the text meanwhile', async () => {
    const [draft, server] = await opened();
    server.isSlow = true;
    draft.set('/characters/1/name', 'Boris');
    await pause();
    draft.type(textOf('Adele', 'Bo'));

    server.isSlow = false;
    await server.answer();
    expect(draft.text).toBe(textOf('Adele', 'Boris'));
  });

  it('counts entries as the forms showed them after each removal', async () => {
    const [draft] = await opened();
    draft.change({ op: 'append', pointer: '/characters', value: { name: 'Cy' } });
    draft.change({ op: 'remove', pointer: '/characters/0' });
    draft.change({ op: 'remove', pointer: '/characters/0' });
    draft.set('/characters/0/name', 'Cyd');
    await pause();
    expect(draft.text).toBe(textOf('Cyd'));
  });

  it.each([[['Zed', 'Ada', 'Bo']], [['Bo', 'Ada']]])('never writes to another entry when the text has made the list %j', async (names) => {
    const [draft] = await opened();
    draft.type(textOf(...names));
    draft.set('/characters/1/persona', 'Always late.');
    await pause();
    expect(draft.text).toBe(textOf(...names));
    expect(draft.dropped).toContain('“Always late.”');
  });

  it('holds a change back while the text is not valid', async () => {
    const [draft] = await opened();
    draft.set('/characters/1/name', 'Boris');
    draft.type('{');
    await pause();
    expect([draft.text, draft.isReadable, draft.isPending]).toEqual(['{', false, false]);

    draft.type(textOf('Ada', 'Bo'));
    await pause();
    expect(draft.text).toBe(textOf('Ada', 'Boris'));
  });

  it('says why the server refused a change, and goes on', async () => {
    const [draft, server] = await opened();
    server.refusal = new Refusal('unusable_input', 422, 'the file is too large');
    draft.set('/characters/1/name', 'Boris');
    await pause();
    expect(draft.dropped).toContain('The file is too large.');
    expect([draft.unsaved, draft.isPending]).toEqual([null, false]);
  });

  it('saves nothing while the server is away, and sends its changes when it is back', async () => {
    const [draft, server] = await opened();
    server.refusal = new Refusal('offline', 0, 'The server can’t be reached.');
    draft.set('/characters/1/name', 'Boris');
    expect(await draft.save()).toBe(false);
    expect(draft.saveFailure).toContain('can’t be reached');

    server.refusal = null;
    await vi.advanceTimersByTimeAsync(RETRY_MS);
    expect([draft.text, draft.checkFailure]).toEqual([textOf('Ada', 'Boris'), null]);
  });

  it('saves the changes that still wait', async () => {
    const [draft, server] = await opened();
    draft.set('/characters/1/name', 'Boris');
    expect(await draft.save()).toBe(true);
    expect([server.file.text, draft.unsaved]).toEqual([textOf('Ada', 'Boris'), null]);
  });

  it('forgets a change that is on its way when it is discarded', async () => {
    const [draft, server] = await opened();
    server.isSlow = true;
    draft.set('/characters/1/name', 'Boris');
    await pause();
    draft.discard();
    await server.answer();
    expect(draft.unsaved).toBeNull();
  });

  it('has no unsaved changes because of a file’s line ends', async () => {
    const server = new FakeServer();
    server.write('{\r\n}\r\n');
    expect((await opened(server))[0].unsaved).toBeNull();
  });

  it('goes on after a reload, with the changes that had not been sent', async () => {
    const [before, server] = await opened();
    before.set('/characters/1/name', 'Boris');
    before.close();
    const [draft] = await opened(server, before.unsaved);
    expect([draft.text, draft.theirs]).toEqual([textOf('Ada', 'Boris'), null]);
  });
});

describe('a conflict', () => {
  async function inConflict(): Promise<[Draft, FakeServer]> {
    const [draft, server] = await opened();
    draft.type(textOf('Mine'));
    server.write(textOf('Theirs'));
    await draft.save();
    return [draft, server];
  }

  it('keeps both texts, also through a reload and another attempt to save', async () => {
    const [before, server] = await inConflict();
    for (const draft of [before, (await opened(server, before.unsaved))[0]]) {
      expect(await draft.save()).toBe(false);
      expect([draft.text, draft.theirs?.text, server.file.text]).toEqual([textOf('Mine'), textOf('Theirs'), textOf('Theirs')]);
    }
  });

  it('overwrites only the version that was shown', async () => {
    const [draft, server] = await inConflict();
    server.write(textOf('A third'));
    expect(await draft.overwrite()).toBe(false);
    expect(await draft.overwrite()).toBe(true);
    expect(server.file.text).toBe(textOf('Mine'));
  });

  it('ends with the other text when one’s own is discarded', async () => {
    const [draft] = await inConflict();
    draft.discard();
    expect([draft.text, draft.theirs, draft.unsaved]).toEqual([textOf('Theirs'), null, null]);
  });

  it('does not arise if the file already holds the same text', async () => {
    const [draft, server] = await opened();
    draft.type(textOf('Mine'));
    server.write(textOf('Mine'));
    expect(await draft.save()).toBe(true);
  });
});

describe('what people have in a world', () => {
  it('is changed only with consent', async () => {
    const [draft, server] = await opened();
    server.consequences = [{ message: '2 talks are with Bo', choice: null }];
    draft.type(textOf('Ada'));

    expect([await draft.save(), draft.awaitsConsent, server.file.text]).toEqual([false, true, textOf('Ada', 'Bo')]);
    expect([await draft.save(true), draft.awaitsConsent, server.file.text]).toEqual([true, false, textOf('Ada')]);
  });

  it('is pinned by the server, whose text the editor then shows as saved', async () => {
    const [draft, server] = await opened();
    server.pin = (text) => text.replace('"Cy"', '"Cy","slug":"cy"');
    draft.type(textOf('Cy'));
    await draft.save();

    expect([draft.text, draft.unsaved, draft.isPending]).toEqual([server.file.text, null, false]);
    expect(valueAt(draft.document, '/characters/0/slug')).toBe('cy');
  });
});
