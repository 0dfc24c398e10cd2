// Turns speech into text with the browser's own recognition.

/** The parts of the Web Speech API that are used. TypeScript doesn't have them. */
interface Recognition {
  lang: string;
  processLocally?: boolean;
  onresult: ((event: { resultIndex: number; results: ArrayLike<{ isFinal: boolean; 0: { transcript: string } }> }) => void) | null;
  onerror: ((event: { error: string }) => void) | null;
  onend: (() => void) | null;
  start(): void;
  stop(): void;
  abort(): void;
}
interface RecognitionClass {
  new (): Recognition;
  available?(options: { langs: string[]; processLocally: true }): Promise<string>;
}

const browser = globalThis as { SpeechRecognition?: RecognitionClass; webkitSpeechRecognition?: RecognitionClass };
const Recognizer = browser.SpeechRecognition ?? browser.webkitSpeechRecognition;

const FAILURES: Record<string, string> = {
  'not-allowed': 'The browser may not use the microphone. Allow it in the settings of this site.',
  'audio-capture': 'The browser finds no microphone. Connect one, and try again.',
  'no-speech': 'Nothing was heard. Try again.',
  network: 'The browser can’t reach its maker’s speech service. Check the connection, or type instead.',
};
const OTHER_FAILURE = 'The browser can’t take dictation now. Type instead, or try another browser.';

/** Browsers allow the microphone only for https and for localhost. */
export const hasDictation = Recognizer !== undefined && isSecureContext;

/** False unless the browser confirms that it recognises this language without sending the sound away. */
export async function isOnDevice(): Promise<boolean> {
  // Chromium without the rest of its browser, such as the headless shell, has the function, but a call crashes the page.
  if (!('chrome' in globalThis)) return false;
  const state = await Recognizer?.available?.({ langs: [navigator.language], processLocally: true }).catch(() => null);
  return state === 'available';
}

export class Dictation {
  isListening = $state(false);
  /** The sound goes to the browser's maker. Null until that is known. */
  isRemote = $state<boolean | null>(null);
  failure = $state<string | null>(null);

  #recognition: Recognition | null = null;

  constructor(readonly ontext: (text: string) => void) {
    void isOnDevice().then((isLocal) => (this.isRemote = !isLocal));
  }

  /** Listens until the user pauses. */
  start(): void {
    if (!Recognizer || this.isListening) return;
    const recognition = new Recognizer();
    recognition.lang = navigator.language;
    if (this.isRemote === false) recognition.processLocally = true;

    recognition.onresult = ({ resultIndex, results }) => {
      for (const result of Array.from(results).slice(resultIndex)) if (result.isFinal) this.ontext(result[0].transcript.trim());
    };
    recognition.onerror = ({ error }) => {
      if (error !== 'aborted') this.failure = FAILURES[error] ?? OTHER_FAILURE;
    };
    recognition.onend = () => {
      this.isListening = false;
    };

    this.#recognition = recognition;
    this.failure = null;
    this.isListening = true;
    recognition.start();
  }

  /** What was said so far still arrives. */
  stop(): void {
    this.#recognition?.stop();
  }

  /** What was said so far is dropped. */
  leave(): void {
    this.#recognition?.abort();
  }
}
