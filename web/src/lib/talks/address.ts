// The address for links that are sent to other people.

import { ask, client } from '../api/client';
import type { components } from '../api/schema';
import { isLocalLink } from './local-link';

export type SharedAddress = components['schemas']['SharedAddress'];

/** The public address if there is one. Otherwise that of this page, unless only this computer can open it. */
export async function fetchSharedAddress(): Promise<SharedAddress> {
  const told = await ask(client.GET('/api/address')).catch(() => ({ reach: 'unknown' as const, origins: [] }));
  return told.reach === 'public' || isLocalLink(location.origin) ? told : { reach: 'unknown', origins: [location.origin] };
}
