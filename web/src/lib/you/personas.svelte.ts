// The current user's personas: who they are in their talks.

import { ask, client } from '../api/client';
import { describeError } from '../api/plain';
import type { components } from '../api/schema';
import { fileBody } from '../api/upload';
import { me, perVisitor } from '../me.svelte';

export type Persona = components['schemas']['PersonaShape'];
export type PersonaDraft = components['schemas']['PersonaDraft'];

const withId = (id: string) => ({ params: { path: { id } } });

class Personas {
  /** Null until loaded. */
  all = $state.raw<readonly Persona[] | null>(null);
  error = $state<string | null>(null);

  /** Faces are cached by URL, and a new picture has the same URL. So these stand in for those that were just set. */
  #painted = new Map<string, string>();

  /** The user's persona in a talk with these details. A talk that has none yet begins with the default. */
  in(details: { persona?: string } | null): Persona | undefined {
    return this.all?.find((persona) => (details ? persona.id === details.persona : persona.is_default));
  }

  async load(): Promise<void> {
    try {
      const { items } = await ask(client.GET('/me/personas'));
      this.all = items.map((one) => ({ ...one, picture: one.picture && (this.#painted.get(one.id) ?? one.picture) }));
      this.error = null;
    } catch (error) {
      if (!me.isSignedOutBy(error)) this.error = describeError(error);
    }
  }

  /** Changes the persona with this id, or makes a new one. */
  async save(id: string | undefined, body: PersonaDraft): Promise<Persona> {
    const saved = await ask(id === undefined ? client.POST('/me/personas', { body }) : client.PATCH('/me/personas/{id}', { ...withId(id), body }));
    await this.load();
    return saved;
  }

  /** Null removes the picture. */
  async paint(id: string, picture: Blob | null): Promise<void> {
    if (picture === null) {
      await ask(client.DELETE('/me/personas/{id}/picture', withId(id)));
    } else {
      await ask(client.PUT('/me/personas/{id}/picture', { ...withId(id), ...fileBody(picture) }));
      this.#painted.set(id, URL.createObjectURL(picture));
    }
    await this.load();
  }

  async delete(id: string): Promise<void> {
    await ask(client.DELETE('/me/personas/{id}', withId(id)));
    await this.load();
  }
}

export const personas = perVisitor(() => new Personas());
