// Sends a file as the body of a request.

import { Refusal } from './client';

/** The options of such a request. The OpenAPI document can't express a browser's file type. */
export const fileBody = (file: Blob) => ({
  body: file as unknown as string,
  bodySerializer: () => file,
  headers: { 'content-type': 'application/octet-stream' },
});

/** Refuses a file that is over the server's limit, because a browser may lose the answer to an upload that was cut off. */
export function checkSize(file: Blob, mibMax: number, remedy: string): void {
  if (file.size > mibMax * 2 ** 20) throw new Refusal('body_too_large', 413, `It has more than ${mibMax} MiB: ${remedy}.`);
}
