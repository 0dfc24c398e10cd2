// Card files go to the server's reader. What it finds fills in the form, so the user sees it before it is stored.

import { ask, client, Refusal } from '../api/client';
import type { components } from '../api/schema';

export type CardContents = components['schemas']['CardContents'];

/** The server's limit. A browser may lose the answer to an upload that was cut off. */
const UPLOAD_MIB_MAX = 64;

export async function uploadCard(file: File): Promise<CardContents> {
  if (file.size > UPLOAD_MIB_MAX * 2 ** 20) {
    throw new Refusal('body_too_large', 413, `It has more than ${UPLOAD_MIB_MAX} MiB: export it without its extra pictures and sounds.`);
  }
  return await ask(
    client.POST('/api/characters/read-card', {
      // The OpenAPI document can't express a browser's file type.
      body: file as unknown as string,
      bodySerializer: () => file,
      headers: { 'content-type': 'application/octet-stream' },
    }),
  );
}

export function pictureOf({ picture }: CardContents): Blob | null {
  return picture === null ? null : new Blob([Uint8Array.from(atob(picture), (char) => char.charCodeAt(0))]);
}
