const MS_PER_UNIT: Record<string, number> = { ms: 1, s: 1_000 };

/** A world's pace as the server writes it, such as "300ms" or "12s", in milliseconds. 0 if it has none. */
export function msOfPace(pace: string): number {
  const [, amount, unit = ''] = /^([\d.]+)(ms|s)$/.exec(pace) ?? [];
  return Number(amount ?? 0) * (MS_PER_UNIT[unit] ?? 0);
}
