// Decodes numeric character references, and the named ones that cards commonly use. Others stay as written.

const NAMED = new Map(
  Object.entries({
    amp: '&', lt: '<', gt: '>', quot: '"', apos: "'", nbsp: '\u00A0', ensp: '\u2002', emsp: '\u2003',
    ndash: '–', mdash: '—', hellip: '…', lsquo: '‘', rsquo: '’', ldquo: '“', rdquo: '”', laquo: '«', raquo: '»',
    bull: '•', middot: '·', deg: '°', times: '×', copy: '©', hearts: '♥', larr: '←', rarr: '→', uarr: '↑', darr: '↓',
  }),
);
const CODE_POINT_MAX = 0x10ffff;

export function decodeEntities(text: string): string {
  return text.replace(/&(?:#(\d+|x[\da-f]+)|([a-z]+));/gi, (written, number?: string, name?: string) => {
    if (name) return NAMED.get(name) ?? written;
    const point = Number(`0${number}`);
    return point > 0 && point <= CODE_POINT_MAX ? String.fromCodePoint(point) : written;
  });
}

/** Writes the markup in these names as character references wherever they occur in the text, so that they are shown as typed. */
export function withLiteralNames(text: string, names: readonly (string | null | undefined)[]): string {
  let shown = text;
  for (const name of names) {
    // A name without a letter or a digit can't be told from the text's own markup.
    if (!name || !/[\p{L}\p{N}]/u.test(name)) continue;
    const literal = name.replace(/[<*_~`[\\]/g, (mark) => `&#${mark.charCodeAt(0)};`);
    shown = shown.split(name).join(literal);
  }
  return shown;
}
