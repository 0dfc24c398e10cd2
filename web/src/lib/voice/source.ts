// How a talk or a conversation hands its new lines to whoever reads them aloud.

export interface SpokenLine {
  /** Null in a talk for two, whose lines don't name their speaker. */
  from: string | null;
  text: string;
}

/** Resolves when the line has been read. */
export type Speak<Line = SpokenLine> = (line: Line) => Promise<void>;

export interface LineSource {
  /** Sets who is called once for each new and complete line; null for nobody. */
  readAloudBy(speak: Speak | null): void;
}
