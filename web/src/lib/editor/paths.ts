// The editor's addresses. They are not in route.ts, because Home loads that file.

import { withQuery } from '../route';

/** With `copy`, the form begins as a copy of that world. */
export const newWorldPath = (copy = ''): string => withQuery('/server/new-world', { copy });

export const editorPath = (world: string): string => `/server/worlds/${encodeURIComponent(world)}`;

/** With `isNew`, the page goes on to the editor when the draft is done. */
export const draftPath = (draft: string, isNew = false): string => withQuery('/server/new-world', { draft, new: isNew ? '1' : '' });
