// The views of talks and of the person who talks. Each is loaded when it is asked for.

import type { Component } from 'svelte';
import type { View } from '../lib/route';

export const talkViews: Partial<Record<View, () => Promise<{ default: Component }>>> = {
  talks: () => import('./Chat.svelte'),
  you: () => import('./Chat.svelte'),
  search: () => import('./Conversations.svelte'),
  chat: () => import('./Chat.svelte'),
  rooms: () => import('./Rooms.svelte'),
  room: () => import('./Room.svelte'),
  invite: () => import('./Invite.svelte'),
};
