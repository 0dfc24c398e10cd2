// Reads the numbers that the operator types as limits, and formats what they cost.

/** Reads a whole number, whose thousands may be grouped in any of the usual ways. Returns NaN for anything else. */
export function wholeNumberOf(text: string): number {
  return /^(\d+|\d{1,3}([.,'’\s]\d{3})+)$/.test(text) ? Number(text.replace(/\D/g, '')) : NaN;
}

/** Reads a number with a decimal point or a decimal comma. Returns NaN for anything else. */
export function decimalOf(text: string): number {
  return /^(\d+|\d*[.,]\d+)$/.test(text) ? Number(text.replace(',', '.')) : NaN;
}

/** Formats a small sum with two significant digits. The operator's own prices have no currency. */
export function inMoney(sum: number, currency: string | null): string {
  const digits = { maximumSignificantDigits: 2 };
  return sum.toLocaleString('en', currency === null ? digits : { ...digits, style: 'currency', currency });
}
