import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { BODIES, EARS, HUES, looksOf, PATTERNS, SHADES, WEARS } from './avatar';
import type { CompanionConversation } from './companions.svelte';
import { markOf, marksFor, noteAlike } from './marks.svelte';
import { Playback, READING_MS_MAX, READING_MS_MIN, readingMs, TYPING_MS } from './playback.svelte';
import { week, weekInWords } from './week';

const conversation = (texts: string[]): CompanionConversation =>
  ({
    id: 'one',
    messages: texts.map((text, i) => ({ id: `${i}`, order: i + 1, from: i % 2 ? 'Pip' : 'Ember', to: [], text, sentiment: 0 })),
  }) as unknown as CompanionConversation;

describe('the playback of a conversation', () => {
  beforeEach(() => vi.useFakeTimers());
  afterEach(() => vi.useRealTimers());

  it('shows typing for a second before each line, then leaves time to read', () => {
    const ends = vi.fn();
    const playback = new Playback(conversation(['One.', 'Two.']), ends);
    playback.play();
    expect([playback.shown, playback.typing]).toEqual([0, 'Ember']);
    vi.advanceTimersByTime(TYPING_MS - 1);
    expect(playback.shown).toBe(0);
    vi.advanceTimersByTime(1);
    expect([playback.shown, playback.typing, playback.speaker]).toEqual([1, null, 'Ember']);
    vi.advanceTimersByTime(readingMs('One.'));
    expect([playback.shown, playback.typing]).toEqual([1, 'Pip']);
    vi.advanceTimersByTime(TYPING_MS);
    expect([playback.shown, playback.done, ends.mock.calls.length]).toEqual([2, true, 0]);
    vi.advanceTimersByTime(READING_MS_MIN);
    expect([ends.mock.calls.length, playback.running]).toEqual([1, false]);
  });

  it('can be skipped, replayed, paused and resumed', () => {
    const ends = vi.fn();
    const playback = new Playback(conversation(['One.', 'Two.', 'Three.']), ends);
    playback.play();
    playback.skip();
    expect([playback.shown, playback.done, ends.mock.calls.length]).toEqual([3, true, 1]);
    playback.play();
    expect(playback.shown).toBe(0);
    vi.advanceTimersByTime(TYPING_MS);
    playback.pause();
    vi.advanceTimersByTime(60_000);
    expect([playback.shown, playback.running, playback.typing]).toEqual([1, false, null]);
    playback.resume();
    vi.advanceTimersByTime(TYPING_MS);
    expect(playback.shown).toBe(2);
    playback.leave();
    vi.advanceTimersByTime(60_000);
    expect(playback.shown).toBe(2);
  });

  it('gives long lines more time, within bounds', () => {
    expect(readingMs('Hm.')).toBe(READING_MS_MIN);
    expect(readingMs('x'.repeat(60))).toBeGreaterThan(READING_MS_MIN);
    expect(readingMs('x'.repeat(1_000))).toBe(READING_MS_MAX);
  });
});

describe('how a companion looks', () => {
  it('is stable, has the shape of its character, and differs between creatures', () => {
    expect(looksOf('ember', 'a')).toEqual(looksOf('ember', 'a'));
    const copies = Array.from({ length: 8 }, (_, i) => looksOf('ember', `f0a1b2c3-0000-4000-8000-00000000000${i}`));
    expect(new Set(copies.map((looks) => JSON.stringify(looks))).size).toBe(copies.length);
    expect(new Set(copies.map(({ body, ears, pattern }) => `${body} ${ears} ${pattern}`)).size).toBe(1);
  });

  it('stays within what can be drawn, and uses all of it', () => {
    const all = Array.from({ length: 500 }, (_, i) => looksOf(`character-${i}`, `creature-${i}`));
    for (const [of, count] of [['body', BODIES], ['ears', EARS], ['pattern', PATTERNS], ['hue', HUES.length], ['shade', SHADES], ['wears', WEARS]] as const) {
      expect(new Set(all.map((looks) => looks[of])).size).toBe(count);
    }
    expect(all.every(({ hue, shade, wears }) => hue < HUES.length && shade < SHADES && wears < WEARS)).toBe(true);
  });
});

describe('a week of moods', () => {
  it('has seven days ending today, each with its last mood', () => {
    const now = new Date(2026, 10, 27, 19, 0);
    const at = (days: number, hour: number): string => new Date(2026, 10, 27 - days, hour).toISOString();
    const days = week(
      [
        { at: at(2, 6), mood: 'happy' },
        { at: at(2, 18), mood: 'unhappy' },
        { at: at(0, 6), mood: 'neutral' },
      ],
      now.getTime(),
    );
    expect(days.map(({ mood }) => mood)).toEqual([null, null, null, null, 'unhappy', null, 'neutral']);
    expect(days.at(-1)?.full).toBe('Friday');
    expect(weekInWords(days)).toBe('unhappy on Wednesday, neutral on Friday');
    expect(weekInWords(week([], now.getTime()))).toBe('nothing was said this week');
  });
});

describe('several companions of one kind', () => {
  const ids = (count: number): string[] => Array.from({ length: count }, (_, i) => `creature-${count}-${i}`);

  it.each([2, 8, 9, 64])('each have a mark of their own: %i', (count) => {
    noteAlike(ids(count).map((creatureId) => ({ character: 'biscuit', creatureId })));
    expect(new Set(ids(count).map((id) => JSON.stringify(markOf(id)))).size).toBe(count);
    expect(marksFor(ids(count).toReversed())).toEqual(marksFor(ids(count)));
  });

  it('are marked, but the only one of its kind is not', () => {
    noteAlike(['pip', 'pip', 'ember'].map((character, at) => ({ character, creatureId: `${at}` })));
    expect(['0', '1', '2'].map((id) => markOf(id) !== null)).toEqual([true, true, false]);
  });
});
