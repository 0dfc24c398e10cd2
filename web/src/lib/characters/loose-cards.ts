// Plans the import of card files, or of an ordinary folder of them.

import { sentence } from '../editor/requests';
import { addCard } from './card';
import type { PickedFile } from './dropped';
import { checkReadable, type ImportPlan, type StepResult, stored, unsent } from './steps';

/** In a folder, only these are sent. */
const CARD_FILE = /\/[^./][^/]*\.(a?png|json|charx|ya?ml)$/i;
/** Other programs keep people's keys in these. */
const PRIVATE_FILE = /(^|\/)(secrets|settings)\.json$/i;
/** Folders of cards often hold further pictures, such as a character's expressions. */
const PLAIN_PICTURE = /holds no character card/;
const NO_CARD = 'They are plain pictures or other files.';

const isSent = ({ path }: PickedFile): boolean => !PRIVATE_FILE.test(path) && (!path.includes('/') || CARD_FILE.test(path));

export function planCards(files: readonly PickedFile[]): ImportPlan {
  return {
    steps: files
      .filter(isSent)
      .sort((a, b) => a.path.localeCompare(b.path))
      .map((picked) => ({ path: picked.path, kind: 'character', send: () => sendCard(picked) })),
    leftOut: () => files.filter((file) => !isSent(file)).map(({ path }) => unsent(path, NO_CARD)),
  };
}

async function sendCard({ file, path }: PickedFile): Promise<StepResult> {
  await checkReadable(file);
  try {
    const { is_new, warnings } = await addCard(file);
    return stored(is_new, warnings.map(sentence));
  } catch (error) {
    if (path.includes('/') && PLAIN_PICTURE.test(sentence(error))) return { outcome: 'skipped', notes: [NO_CARD] };
    throw error;
  }
}
