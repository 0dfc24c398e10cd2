// Guesses the language of a line, so that it is read by a voice that can pronounce it.

/** Japanese comes before Chinese and Ukrainian before Russian, because each also uses the other's letters. */
const BY_LETTERS: Record<string, RegExp> = {
  ja: /[\p{sc=Hiragana}\p{sc=Katakana}]/u,
  ko: /\p{sc=Hangul}/u,
  zh: /\p{sc=Han}/u,
  uk: /[іїєґ]/u,
  ru: /\p{sc=Cyrillic}/u,
  el: /\p{sc=Greek}/u,
  ar: /\p{sc=Arabic}/u,
  he: /\p{sc=Hebrew}/u,
  hi: /\p{sc=Devanagari}/u,
  th: /\p{sc=Thai}/u,
};

/** Frequent words that are rare in the other languages. */
const BY_WORDS: Record<string, string> = {
  en: 'the and you your that this what with have are it she not how would hello',
  de: 'der das und ich nicht ist ein eine mit auf dich mich bist wir aber guten',
  fr: 'les et est vous pas une avec suis pour dans qui elle moi oui bonjour',
  es: 'el los las y qué pero muy eres estoy yo usted cómo hola',
  it: 'che di è sono della gli questo cosa anche molto ciao',
  pt: 'não você uma com os é eu muito isso seu ela olá',
  nl: 'het een ik niet van dat zijn jij voor maar',
  pl: 'się jest że jak czy jestem jesteś mnie',
  sv: 'och är jag inte att för vad',
  tr: 'bir bu için değil çok evet merhaba',
};

/** The code of a text's language, or null if the text doesn't show it. */
export function guessLanguage(text: string): string | null {
  const lower = text.toLowerCase();
  const letters = lower.replace(/\P{L}/gu, '');
  if (letters.replace(/\p{sc=Latin}/gu, '').length > letters.length / 3) {
    return Object.entries(BY_LETTERS).find(([, pattern]) => pattern.test(letters))?.[0] ?? null;
  }

  const words = new Set(lower.split(/\P{L}+/u));
  const [best, second] = Object.entries(BY_WORDS)
    .map(([language, frequent]) => ({ language, hits: frequent.split(' ').filter((word) => words.has(word)).length }))
    .sort((a, b) => b.hits - a.hits);
  return best && best.hits > (second?.hits ?? 0) ? best.language : null;
}
