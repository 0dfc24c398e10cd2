// What an import consists of.

export type ImportKind = 'character' | 'chat' | 'group chat' | 'persona';

export interface StepResult {
  outcome: 'added' | 'known' | 'failed' | 'skipped';
  /** Why it failed or was left out, or what Parlor doesn't use of it. */
  notes: string[];
}

export interface ImportResult extends StepResult {
  path: string;
  /** Null for a file that is not imported by itself. */
  kind: ImportKind | null;
  /** How many files it stands for, if it is a folder. */
  files?: number;
}

/** One thing to import. Sending it again does no harm. */
export interface ImportStep {
  path: string;
  kind: ImportKind;
  send: () => Promise<StepResult>;
}

export interface ImportPlan {
  steps: ImportStep[];
  /** The files that are not sent. It is asked at the end, when the cards have named their lorebooks. */
  leftOut: () => ImportResult[];
}

export const stored = (isNew: boolean, notes: string[] = []): StepResult => ({ outcome: isNew ? 'added' : 'known', notes: isNew ? notes : [] });

export const unsent = (path: string, why: string, outcome: StepResult['outcome'] = 'skipped'): ImportResult => ({ path, kind: null, outcome, notes: [why] });

/** Fails if the file is gone, which would otherwise look like a server that is away. */
export async function checkReadable(file: File): Promise<void> {
  await file.slice(0, 1).arrayBuffer();
}
