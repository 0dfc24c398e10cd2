import { describe, expect, it } from 'vitest';
import { usableVoices, voiceOf } from './casting';
import { guessLanguage } from './language';
import { spokenPieces } from './spoken';

describe('what is read aloud', () => {
  it.each([
    ['*leans on the rail* You are late. *sighs*', ['You are late.']],
    ['Hello *waves* there, _she says softly_', ['Hello there,']],
    ['I did *not* say **that**.', ['I did not say that.']],
    ['(sighs) Fine. [door slams] Take two (or three).', ['Fine. Take two (or three).']],
    ['Wait. *turns to the', ['Wait.']],
    ['# Tea\n\n- green\n- [black](https://tea.example) 🍵\n\n```sh\nbrew\n```\nSee https://tea.example/more', ['Tea', 'green', 'black', 'See']],
    ['*She walks off.\n\nThe door shuts.* Bye.', ['Bye.']],
    ['*turns\n\nWait. *nods*', ['Wait.']],
    ['2 * 3 is 6.', ['2 * 3 is 6.']],
    ['*nods* …', []],
  ])('has no stage directions or markup: %s', (line, pieces) => {
    expect(spokenPieces(line)).toEqual(pieces);
  });

  it('comes in short pieces of whole sentences, and loses no word', () => {
    const line = 'The lamp is lit, and the boats are in. '.repeat(20).trim();
    const pieces = spokenPieces(line);
    expect(pieces.join(' ')).toBe(line);
    expect(pieces.filter((piece) => piece.length > 200 || !piece.endsWith('.'))).toEqual([]);
  });
});

describe('a character’s voice', () => {
  const voice = (voiceURI: string, lang: string, localService = true) => ({ voiceURI, lang, localService });
  const english = ['ann', 'ben', 'cy', 'di'].map((name) => voice(name, 'en-GB'));
  const german = voice('jo', 'de_DE');
  const remote = voice('cloud', 'en-US', false);

  it('is on the device if possible, and then in the browser’s language', () => {
    expect(usableVoices([remote, german, ...english], 'en-US')).toEqual(english);
    expect(usableVoices([remote, german], 'en-US')).toEqual([german]);
    expect(usableVoices([remote], 'de')).toEqual([remote]);
  });

  it('depends on the name, and not on the order of the voices', () => {
    const cast = ['Ross', 'Rachel', 'Monica', 'Chandler', 'Joey', 'Phoebe'];
    const chosen = cast.map((name) => voiceOf(name, english));
    expect(cast.map((name) => voiceOf(name, english.toReversed()))).toEqual(chosen);
    expect(new Set(chosen.map((one) => one?.voice)).size).toBeGreaterThan(1);
    expect(new Set(chosen.map((one) => one?.pitch)).size).toBe(cast.length);
  });
});

it.each([
  ['You are late, and the tea is cold.', 'en'],
  ['Das ist nicht dein Schirm.', 'de'],
  ['今日はいい天気ですね。', 'ja'],
  ['She calls you 先生 and bows.', 'en'],
  ['Okay!', null],
])('the language of “%s” is %s', (line, language) => {
  expect(guessLanguage(line)).toBe(language);
});
