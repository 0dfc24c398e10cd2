// Finds phone numbers and web addresses in a text, so that they can be tapped.

export interface TextPart {
  text: string;
  href?: string;
}

/** A phone number of three digits or more, or the name of a site. */
const LINK = /\d(?:[\d-]|[ \u00a0](?=\d))+\d|(?:[a-z0-9-]+\.)+[a-z]{2,}(?:\/[\w./-]*\w)?/gi;

export function linked(text: string): TextPart[] {
  const parts: TextPart[] = [];
  let end = 0;
  for (const { 0: found, index } of text.matchAll(LINK)) {
    const isNumber = /^\d/.test(found) && !/[a-z]/i.test(found);
    if (index > end) parts.push({ text: text.slice(end, index) });
    parts.push({ text: found, href: isNumber ? `tel:${found.replace(/\D/g, '')}` : `https://${found}` });
    end = index + found.length;
  }
  if (end < text.length) parts.push({ text: text.slice(end) });
  return parts;
}
