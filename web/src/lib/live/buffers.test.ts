import { describe, expect, it } from 'vitest';
import { parse } from './happening';
import { Sampler } from './sampler';

describe('the sampler', () => {
  it('draws everything at a rate that can be followed', () => {
    const sampler = new Sampler(50);
    for (let i = 0; i < 100; i += 1) sampler.take(1_000 + i * 25);
    expect(sampler.report()).toEqual({ seen: 100, drawn: 100 });
  });

  it('draws a sample of 2,000 events a second, and counts all of them', () => {
    const sampler = new Sampler(60, 60);
    for (let i = 0; i < 20_000; i += 1) sampler.take(1_000 + i / 2);
    const { seen, drawn } = sampler.report();
    expect(seen).toBe(20_000);
    expect(drawn).toBeGreaterThan(600);
    expect(drawn).toBeLessThan(700);
  });
});

describe('a live event', () => {
  it('is read by its name', () => {
    expect(parse('world.paused', '{"world":"friends","paused":true}')).toEqual({
      what: 'world',
      world: 'friends',
      paused: true,
      pace: null,
    });
  });

  it('that is broken or unknown is passed over', () => {
    expect(parse('message', '{')).toBeNull();
    expect(parse('message', 'null')).toBeNull();
    expect(parse('world.paused', '{"world":7}')).toBeNull();
    expect(parse('weather', '{}')).toBeNull();
  });
});
