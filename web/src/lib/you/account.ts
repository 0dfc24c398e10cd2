// The settings of the user's account. They are not in me.svelte.ts, because Home loads that file.

import { ask, client } from '../api/client';
import { me, type SignIn } from '../me.svelte';

/** Changes or clears the name. */
export async function rename(name: string): Promise<void> {
  me.account = await ask(client.PATCH('/me', { body: { name } }));
}

/** Lets characters count the days as this device does. If that fails, they keep to the zone that they had. */
export async function tellZone(): Promise<void> {
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (me.account === null || (me.account.zone ?? 'UTC') === zone) return;
  const told = await ask(client.PATCH('/me', { body: { zone } })).catch(() => null);
  if (told && told.id === me.account?.id) me.account = { ...me.account, zone };
}

/** Changes or clears the author's note for all of this person's stories. */
export async function setDefaultNote(default_note: string): Promise<void> {
  me.account = await ask(client.PATCH('/me', { body: { default_note } }));
}

/** Allows or refuses that characters pass on what this person says. */
export async function allowGossip(gossip: boolean): Promise<void> {
  me.account = await ask(client.PATCH('/me', { body: { gossip } }));
}

/** Changes the password, which signs this person out everywhere else. */
export async function changePassword(password: string, next: string): Promise<void> {
  await ask(client.PUT('/me/password', { body: { password, new: next } }));
}

/** Where this person is signed in, the latest first. */
export async function signIns(): Promise<readonly SignIn[]> {
  return (await ask(client.GET('/me/sign-ins'))).items;
}

export async function endSignIn({ id }: SignIn): Promise<void> {
  await ask(client.DELETE('/me/sign-ins/{id}', { params: { path: { id } } }));
}

export async function endOtherSignIns(): Promise<void> {
  await ask(client.DELETE('/me/sign-ins'));
}
