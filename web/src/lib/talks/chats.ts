// Begins and imports chats. Once a chat exists, the requests in `rooms.ts` serve it.

import { ask, client } from '../api/client';
import { checkRecognised } from '../api/recognise';
import type { components, paths } from '../api/schema';
import { checkSize, fileBody } from '../api/upload';

export type ImportEstimate = components['schemas']['ImportEstimate'];
type ImportChoices = Omit<paths['/me/sessions/import']['post']['parameters']['query'], 'character'>;

const FILE_MIB_MAX = 32;

async function chatBody(file: File): Promise<ReturnType<typeof fileBody>> {
  checkSize(file, FILE_MIB_MAX, 'split it into several files');
  await checkRecognised(file);
  return fileBody(file);
}

/** Makes a new chat with this character from an exported one. */
async function importChat(character: string, file: File, choices: ImportChoices): Promise<components['schemas']['ImportedSession'] & { isNew: boolean }> {
  const request = client.POST('/me/sessions/import', { params: { query: { character, ...choices } }, ...(await chatBody(file)) });
  return { ...(await ask(request)), isNew: (await request).response.status === 201 };
}

export const chats = {
  begin: (body: components['schemas']['NewSession']) => ask(client.POST('/me/sessions', { body })),
  estimateImport: async (character: string, file: File, separate: boolean) =>
    await ask(client.POST('/me/sessions/import/estimate', { params: { query: { character, separate } }, ...(await chatBody(file)) })),
  import: importChat,
};
