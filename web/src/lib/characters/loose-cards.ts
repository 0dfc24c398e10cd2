// Plans the import of card files, or of an ordinary folder of them.

import { kindOf } from '../api/recognise';
import { sentence } from '../editor/requests';
import { addCard } from './card';
import type { PickedFile } from './dropped';
import { checkReadable, type ImportPlan, type StepResult, stored, unsent } from './steps';

/** In a folder, only these are looked into. */
const CARD_FILE = /\/[^./][^/]*\.(a?png|json|charx|ya?ml)$/i;
const NO_CARD = 'They are plain pictures or other files, and have not left this browser.';

const isInFolder = ({ path }: PickedFile): boolean => path.includes('/');
const mayBeCard = (picked: PickedFile): boolean => !isInFolder(picked) || CARD_FILE.test(picked.path);

export function planCards(files: readonly PickedFile[]): ImportPlan {
  return {
    steps: files
      .filter(mayBeCard)
      .sort((a, b) => a.path.localeCompare(b.path))
      .map((picked) => ({ path: picked.path, kind: 'character', send: () => sendCard(picked) })),
    leftOut: () => files.filter((file) => !mayBeCard(file)).map(({ path }) => unsent(path, NO_CARD)),
  };
}

async function sendCard(picked: PickedFile): Promise<StepResult> {
  await checkReadable(picked.file);
  // Folders of cards often hold further files, such as a character's expressions.
  if (isInFolder(picked) && (await kindOf(picked.file)) !== 'card') return { outcome: 'skipped', notes: [NO_CARD] };

  const { is_new, warnings } = await addCard(picked.file);
  return stored(is_new, warnings.map(sentence));
}
