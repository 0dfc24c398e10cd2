// Reads lines aloud with the browser's own voices, one after another.

import { assignedVoice, type VoicedCharacter } from './assigned.svelte';
import { usableVoices, voiceOf } from './casting';
import { guessLanguage } from './language';
import { spokenPieces } from './spoken';

/** Where lines come faster than they can be read, the oldest waiting ones are skipped. */
const WAITING_MAX = 10;
/** Some browsers never report the end of an utterance. No voice needs longer than this. */
const PIECE_MS_MIN = 5_000;
const LETTER_MS_MAX = 250;

const synthesis = globalThis.speechSynthesis as SpeechSynthesis | undefined;

interface Turn {
  who: VoicedCharacter;
  language: string;
  pieces: string[];
  done: () => void;
}

class Speaker {
  /** The voices that may be used. Browsers load theirs late, and some have none. */
  voices = $state.raw<readonly SpeechSynthesisVoice[]>([]);

  /** The first is being read. */
  #turns: Turn[] = [];
  #language = navigator.language;
  #utterance: SpeechSynthesisUtterance | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor() {
    const list = (): void => {
      this.voices = usableVoices(synthesis?.getVoices() ?? []);
    };
    list();
    synthesis?.addEventListener('voiceschanged', list);
    addEventListener('pagehide', () => this.stop());
  }

  /** The text goes to the browser's maker. */
  get isRemote(): boolean {
    return this.voices.some(({ localService }) => !localService);
  }

  /** Resolves when the line has been read, skipped or stopped. */
  say(who: VoicedCharacter, line: string): Promise<void> {
    // A short line may not show its language, so that of the line before is kept.
    this.#language = guessLanguage(line) ?? this.#language;
    return new Promise((done) => {
      if (this.#turns.length > WAITING_MAX) this.#turns.splice(1, 1)[0]?.done();
      this.#turns.push({ who, language: this.#language, pieces: spokenPieces(line), done });
      if (this.#utterance === null) this.#next();
    });
  }

  stop(): void {
    clearTimeout(this.#timer);
    const wasSpeaking = this.#utterance !== null;
    this.#utterance = null;
    for (const { done } of this.#turns.splice(0)) done();
    if (wasSpeaking) synthesis?.cancel();
  }

  #next(): void {
    clearTimeout(this.#timer);
    this.#utterance = null;
    const [turn] = this.#turns;
    if (!turn) return;

    // Without a voice of our choice the browser would take one, which might not be on the device.
    const assigned = this.voices.find(({ voiceURI }) => voiceURI === assignedVoice(turn.who.key));
    const cast = assigned ? { voice: assigned } : voiceOf(turn.who.name, usableVoices(this.voices, turn.language, navigator.language));
    const piece = turn.pieces.shift();
    if (cast === null || piece === undefined) {
      this.#turns.shift()?.done();
      this.#next();
      return;
    }

    const utterance = Object.assign(new SpeechSynthesisUtterance(piece), cast, { lang: cast.voice.lang });
    const ended = (): void => {
      if (utterance === this.#utterance) this.#next();
    };
    utterance.onend = ended;
    utterance.onerror = ended;
    this.#utterance = utterance;
    this.#timer = setTimeout(ended, PIECE_MS_MIN + piece.length * LETTER_MS_MAX);
    synthesis?.speak(utterance);
  }
}

export const speaker = new Speaker();
