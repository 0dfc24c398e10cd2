// Gives each character one of the browser's voices. The same name always gets the same voice.

export type BrowserVoice = Pick<SpeechSynthesisVoice, 'voiceURI' | 'lang' | 'localService'>;

const languageOf = (tag: string): string => tag.toLowerCase().split(/[-_]/)[0] ?? '';

/**
 * The voices of the first of `languages` that has any, or else all.
 * Voices that send the text to the browser's maker are used only if the device has none of its own.
 */
export function usableVoices<Voice extends BrowserVoice>(all: readonly Voice[], ...languages: string[]): readonly Voice[] {
  const local = all.filter(({ localService }) => localService);
  const allowed = local.length > 0 ? local : all;
  const byLanguage = languages.map((language) => allowed.filter(({ lang }) => languageOf(lang) === languageOf(language)));
  return byLanguage.find((voices) => voices.length > 0) ?? allowed;
}

/** A number from 0 to 1 that depends only on the text. */
function drawn(text: string): number {
  let hash = 0x811c9dc5;
  for (const letter of text) {
    hash = Math.imul(hash ^ (letter.codePointAt(0) ?? 0), 0x85ebca6b);
    hash ^= hash >>> 15;
  }
  return (hash >>> 0) / 2 ** 32;
}

/** The order of the voices doesn't matter. Pitch and rate tell characters apart where voices are few. */
export function voiceOf<Voice extends BrowserVoice>(name: string, voices: readonly Voice[]): { voice: Voice; pitch: number; rate: number } | null {
  const suitability = ({ voiceURI }: Voice): number => drawn(`${name}\n${voiceURI}`);
  const [voice] = voices.toSorted((a, b) => suitability(b) - suitability(a));
  return voice ? { voice, pitch: 0.8 + 0.4 * drawn(`${name}\npitch`), rate: 0.95 + 0.15 * drawn(`${name}\nrate`) } : null;
}
