import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Refusal } from '../api/client';
import { lineOf, type WireLine } from './lines';
import { LineMarks } from './marks.svelte';

/** A chat of 5,000 loaded lines, of which the last 60 are rendered. The server withholds the orders in `takenBack`. */
function longChat() {
  const takenBack = new Set<number>();
  const orders = Array.from({ length: 5_000 }, (_, at) => at + 1);
  const wire = (order: number): WireLine => ({ id: `${order}`, order, role: 'ai', content: 'Hello.', timestamp: 'now', withheld: takenBack.has(order) ? 'taken_back' : null });
  const fetchPage = vi.fn(async (before: number, limit: number) => orders.slice(0, before - 1).slice(-Math.min(limit, 200)).map(wire));
  const talk = { lines: orders.map(wire).map(lineOf) };
  const marks = new LineMarks(talk, fetchPage);
  marks.show(talk.lines.slice(-60));
  const withheld = () => talk.lines.filter((line) => line.withheld).map(({ order }) => order);
  return { takenBack, fetchPage, talk, marks, withheld };
}

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

describe('marks', () => {
  it('cost one request for several changes, and replace no line if none differs', async () => {
    const { fetchPage, talk, marks } = longChat();
    const { lines } = talk;
    marks.invalidate();
    marks.invalidate(4_999);
    await vi.runAllTimersAsync();
    expect(fetchPage.mock.calls).toEqual([[5_001, 60]]);
    expect(talk.lines).toBe(lines);
  });

  it('of earlier lines are read when those are rendered', async () => {
    const { takenBack, talk, marks, withheld } = longChat();
    takenBack.add(7);
    marks.invalidate();
    await vi.runAllTimersAsync();
    marks.show(talk.lines.slice(0, 60));
    await vi.runAllTimersAsync();
    expect(withheld()).toEqual([7]);
    expect(marks.unnoticed).toEqual([]);
  });

  it('that an edit causes are reported until they are acknowledged', async () => {
    const { takenBack, marks } = longChat();
    takenBack.add(4_502).add(4_700).add(4_990);
    marks.invalidate(4_501);
    await vi.runAllTimersAsync();
    marks.acknowledge('4700');
    expect(marks.unnoticed.map(({ order }) => order)).toEqual([4_502, 4_990]);
  });

  it('are read again after a change during the request', async () => {
    const { takenBack, marks, withheld } = longChat();
    marks.invalidate();
    vi.runAllTimers();
    takenBack.add(5_000);
    marks.invalidate();
    await vi.runAllTimersAsync();
    expect(withheld()).toEqual([5_000]);
  });

  it.each([
    [503, 2],
    [404, 1],
  ])('are requested again only after a transient failure: %i', async (status, requests) => {
    const { fetchPage, marks } = longChat();
    fetchPage.mockRejectedValueOnce(new Refusal('failed', status, 'failed'));
    marks.invalidate();
    await vi.runAllTimersAsync();
    expect(fetchPage).toHaveBeenCalledTimes(requests);
  });
});
