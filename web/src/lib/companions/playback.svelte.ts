// Replays an earlier conversation: somebody types, the line appears, there is time to read it, and so on.
// The outcome is shown at the end.

import type { CompanionConversation, ConversationLine } from './companions.svelte';

/** How long the typing indicator shows. */
export const TYPING_MS = 1_000;
/** The base reading time for a line; longer lines get more. */
export const READING_MS_MIN = 700;
export const READING_MS_MAX = 5_000;
const READING_MS_PER_CHAR = 35;

export const readingMs = (text: string): number =>
  Math.min(READING_MS_MAX, Math.max(READING_MS_MIN, [...text].length * READING_MS_PER_CHAR));

export class Playback {
  /** The number of lines shown so far. */
  shown = $state(0);
  /** Who is typing. */
  typing = $state<string | null>(null);
  /** Playback is running. */
  running = $state(false);

  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    readonly conversation: CompanionConversation,
    readonly onend: () => void,
  ) {}

  get lines(): readonly ConversationLine[] {
    return this.conversation.messages.slice(0, this.shown);
  }

  /** All lines have been played. */
  get done(): boolean {
    return this.shown >= this.conversation.messages.length;
  }

  /** Whose line is being read. */
  get speaker(): string | null {
    return this.running && this.typing === null ? (this.lines.at(-1)?.from ?? null) : null;
  }

  /** Plays from the beginning. */
  play(): void {
    this.#stop();
    this.shown = 0;
    this.resume();
  }

  pause(): void {
    this.#stop();
  }

  resume(): void {
    this.running = true;
    this.#next();
  }

  /** Skips to the end. */
  skip(): void {
    this.#stop();
    this.shown = this.conversation.messages.length;
    this.onend();
  }

  leave(): void {
    this.#stop();
  }

  #next(): void {
    const line = this.conversation.messages[this.shown];
    if (!line) {
      this.skip();
      return;
    }
    this.typing = line.from;
    this.#timer = setTimeout(() => this.#say(line), TYPING_MS);
  }

  #say(line: ConversationLine): void {
    this.typing = null;
    this.shown += 1;
    this.#timer = setTimeout(() => this.#next(), readingMs(line.text));
    if (this.done) {
      // After the last line, wait only for its reading time.
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.skip(), READING_MS_MIN);
    }
  }

  #stop(): void {
    clearTimeout(this.#timer);
    this.typing = null;
    this.running = false;
  }
}
