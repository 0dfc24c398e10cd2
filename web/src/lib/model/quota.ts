// Describes a provider's daily quota that is used up.

const time = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit' });

/** Says when the quota returns, in the reader's own time. */
export function quotaInWords(returnsAt: string, nowMs: number): string {
  const at = new Date(returnsAt);
  if (at.getTime() <= nowMs) return 'The daily quota at the model’s provider was used up, and should be back by now.';
  const day = at.toDateString() === new Date(nowMs).toDateString() ? 'today' : 'tomorrow';
  return `The daily quota at the model’s provider is used up. It returns ${day} at ${time.format(at)}.`;
}
