<script lang="ts">
  import { untrack } from 'svelte';
  import { describeError } from '../../../lib/api/plain';
  import { lengthLimit } from '../../../lib/length-limit';
  import { type Persona, type PersonaDraft, personas } from '../../../lib/you/personas.svelte';
  import TextField from '../../characters/card/TextField.svelte';
  import PictureField from '../PictureField.svelte';

  /** With `persona`, edits that persona; otherwise makes a new one. */
  let { persona, onsaved }: { persona?: Persona | undefined; onsaved: (id: string) => unknown } = $props();

  const NAME_CHARS_MAX = 100;
  const DESCRIPTION_CHARS_MAX = 4_000;

  const before = untrack(() => persona);
  /** A new persona has one too once it is saved, even if its picture was then refused. */
  let id = before?.id;
  let name = $state(before?.name ?? '');
  let description = $state(before?.description ?? '');
  let picture = $state.raw<Blob | null>(null);
  let stored = $state(before?.picture ?? null);
  let isDefault = $state(before?.is_default ?? false);
  /** What the server is known to have. Only the fields that differ from it are sent. */
  let saved: PersonaDraft = before ? { name: before.name, description: before.description, is_default: before.is_default } : {};
  let isBusy = $state(false);
  let failure = $state<string | null>(null);

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (isBusy) return;
    isBusy = true;
    failure = null;
    let isSaved = false;
    try {
      const fields = { name, description, is_default: isDefault };
      const changes = Object.entries(fields).filter(([field, value]) => value !== saved[field as keyof PersonaDraft]);
      ({ id } = await personas().save(id, Object.fromEntries(changes)));
      saved = fields;
      isSaved = true;
      if (picture !== null || (stored === null && before?.picture)) await personas().paint(id, picture);
      onsaved(id);
    } catch (error) {
      failure = isSaved ? `The persona was saved without this picture. ${describeError(error)}` : describeError(error);
    } finally {
      isBusy = false;
    }
  }
</script>

<form onsubmit={save}>
  <div>
    <label class="label" for="persona-name">Your name as this persona</label>
    <input id="persona-name" class="field" dir="auto" required {@attach lengthLimit(name, NAME_CHARS_MAX)} autocomplete="off" bind:value={name} />
  </div>
  <TextField label="Who you are" about="A language model is told this in the talks where you choose this persona." rows={5} limit={lengthLimit(description, DESCRIPTION_CHARS_MAX)} bind:value={description} />
  <PictureField label="A picture, which only you see" bind:picture bind:stored bind:isBusy />
  <label><input type="checkbox" bind:checked={isDefault} /> Make it the default: my new talks begin with it</label>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <button type="submit" class="button primary" aria-disabled={isBusy}>{isBusy ? 'One moment …' : before ? 'Save' : 'Create persona'}</button>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s4);
  }
  .button {
    justify-self: start;
  }
</style>
