// The views for talks, search, invitations and the user's account. Each is loaded on demand.

import type { Component } from 'svelte';
import type { View } from '../lib/route';

const talks = () => import('./Talks.svelte');

export const talkViews: Partial<Record<View, () => Promise<{ default: Component }>>> = {
  talks,
  chat: talks,
  rooms: talks,
  room: talks,
  cards: () => import('./Characters.svelte'),
  you: () => import('./You.svelte'),
  search: () => import('./Search.svelte'),
  invite: () => import('./Invite.svelte'),
};
