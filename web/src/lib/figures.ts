// Formats rates, durations, sums and dates. They are not in format.ts, because Home loads that file.

import { count, timeOfDay, valid } from './format';

const day = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });

/** Events per second: `0`, `0.4`, `12`, `2K`. */
export function perSecond(rate: number): string {
  if (rate === 0) return '0';
  return rate < 10 ? rate.toFixed(1) : count(Math.round(rate));
}

/** `840 µs`, `12 ms`, `1.4 s`, `2 min`. */
export function duration(micros: number): string {
  if (micros < 1_000) return `${Math.round(micros)} µs`;
  if (micros < 10_000) return `${(micros / 1_000).toFixed(1)} ms`;
  if (micros < 1_000_000) return `${Math.round(micros / 1_000)} ms`;
  if (micros < 120_000_000) return `${(micros / 1_000_000).toFixed(1)} s`;
  return `${Math.round(micros / 60_000_000)} min`;
}

/** The time of the day, with the day where it is not today. */
export function moment(time: string, nowMs: number): string {
  const date = valid(time);
  if (!date) return '';
  const now = new Date(nowMs);
  if (now.toDateString() === date.toDateString()) return timeOfDay(time);
  return `${now.getFullYear() === date.getFullYear() ? day.format(date) : wholeDate(time)}, ${timeOfDay(time)}`;
}

/** `3 Mar 2026`. */
export const wholeDate = (time: string): string => valid(time)?.toLocaleDateString('en-GB', { dateStyle: 'medium' }) ?? '';

/** The prices that an operator has set have no currency. */
export const money = (sum: number, currency?: string): string =>
  currency ? sum.toLocaleString('en', { style: 'currency', currency, maximumFractionDigits: 4 }) : sum.toFixed(4);
