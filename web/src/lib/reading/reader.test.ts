import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Reader, readingMs } from './reader.svelte';

const TEXT = 'one two three four five six and so on up to it';
const LINE_MS = 3_000;
const line = (id: string) => ({ id, text: TEXT });
/** Side threads have capital letters. */
const isSide = ({ id }: { id: string }): boolean => /^[A-Z]/.test(id);

function readerOf(open: readonly string[] = [], threadsMax = 8) {
  const reader = new Reader<ReturnType<typeof line>>({ isOpen: (thread) => open.includes(thread), isSide, threadsMax });
  /** `a1` is the first line of the thread `a`. */
  const hear = (...ids: string[]): void => {
    for (const id of ids) reader.hear(id.slice(0, 1), line(id), id.slice(1) === '1');
  };
  const read = (): string => reader.passages.map(({ lines, isReplay }) => (isReplay ? '~' : '') + lines.map(({ id }) => id).join(' ')).join(' | ');
  return { reader, hear, read };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('the reader', () => {
  it('allows a quarter of a second per word, in any script', () => {
    expect(readingMs(TEXT)).toBe(LINE_MS);
    expect(readingMs('字'.repeat(72))).toBe(LINE_MS);
    expect(readingMs('word '.repeat(999))).toBe(12_000);
  });

  it('reads one conversation after the other, each line once', () => {
    const { reader, hear, read } = readerOf();
    hear('a1', 'b1', 'a2', 'b2', 'a2');
    expect([read(), reader.waiting]).toEqual(['a1', 3]);
    vi.advanceTimersByTime(LINE_MS);
    expect(read()).toBe('a1 a2');
    vi.runAllTimers();
    expect([read(), reader.isIdle]).toEqual(['a1 a2 | b1 b2', true]);
  });

  it('waits while a line is read aloud, and reads none that is shown at once', async () => {
    const { reader, hear, read } = readerOf();
    const spoken = new Map<string, () => void>();
    reader.readAloudBy(({ id }) => new Promise((done) => spoken.set(id, done)));
    reader.show('a', [line('a1')]);
    hear('a2', 'a3');
    vi.runAllTimers();
    expect([read(), [...spoken.keys()]]).toEqual(['a1 a2', ['a2']]);
    spoken.get('a2')?.();
    await vi.runAllTimersAsync();
    expect([read(), [...spoken.keys()]]).toEqual(['a1 a2 a3', ['a2', 'a3']]);
  });

  it('waits for a slow answer, but only for a limited time', () => {
    const { hear, read } = readerOf(['a']);
    hear('a1', 'b1');
    vi.advanceTimersByTime(LINE_MS + 2_000);
    hear('a2');
    expect(read()).toBe('a1 a2');
    vi.runAllTimers();
    hear('a3');
    expect(read()).toBe('a1 a2 | b1 | a3');
  });

  it('ends a replay when something is said live', () => {
    const { reader, hear, read } = readerOf();
    reader.replay('r', ['r1', 'r2', 'r3'].map(line));
    hear('a1');
    vi.runAllTimers();
    expect(read()).toBe('~r1 | a1');
  });

  it.each([
    ['BCDE', 'B1 | C1 | D1 | E1'],
    ['BCDEFGHIJ', 'D1 | E1 | F1 | G1 | H1 | I1 | J1'],
  ])('reads a conversation before the side threads %s that follow it', (sides, rest) => {
    const { reader, hear, read } = readerOf();
    reader.replay('r', ['r1', 'r2'].map(line));
    hear('a1', ...[...sides].map((side) => `${side}1`), 'a2');
    vi.runAllTimers();
    expect(read()).toBe(`~r1 | a1 a2 | ${rest}`);
  });

  it('switches to another conversation and reads it from its beginning', () => {
    const { reader, hear, read } = readerOf();
    hear('a1', 'a2', 'b2', 'b3');
    reader.turnTo('b', ['b1', 'b2'].map(line));
    vi.runAllTimers();
    expect(read()).toBe('a1 | b1 b2 b3 | a2');
  });

  it('adds nothing while it is held, and catches up at once', () => {
    const { reader, hear, read } = readerOf();
    hear('a1', 'b1', 'a2');
    reader.hold(true);
    vi.runAllTimers();
    expect(read()).toBe('a1');
    reader.catchUp();
    expect([read(), reader.waiting]).toEqual(['a1 a2 | b1', 0]);
  });

  it('limits its queues in a crowd, and accepts only conversations that are just beginning', () => {
    const { reader, hear, read } = readerOf([], 3);
    hear('a1', 'b1', 'c1', 'd7', 'e1');
    reader.catchUp();
    expect(read()).toBe('a1 | c1 | e1');
    for (let n = 2; n < 5_000; n += 1) hear(`e${n}`);
    reader.catchUp();
    expect(reader.passages.flatMap(({ lines }) => lines)).toHaveLength(200);
  });
});
