<script lang="ts">
  import { isSame } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import { shownValue, type TypedKind, typedValue } from '../../lib/editor/values';
  import Labelled from './Labelled.svelte';

  // A key whose value is typed.

  interface Props {
    pointer: string;
    label: string;
    kind?: TypedKind;
    hint?: string;
    /** The key stays when the field is emptied, and the check then asks for a value. */
    isRequired?: boolean;
  }
  let { pointer, label, kind = 'line', hint, isRequired = false }: Props = $props();

  const forms = getForms();
  /** What was last typed. It is shown for as long as it means the key's value, so that spaces and empty lines stay. */
  let typed = $state.raw<{ text: string; value: unknown } | null>(null);

  const value = $derived(forms.value(pointer));
  const shown = $derived(typed && isSame(typed.value, value) ? typed.text : shownValue(kind, value));

  function type({ currentTarget: field }: { currentTarget: HTMLInputElement | HTMLTextAreaElement }): void {
    // A number that is only begun, such as "-", has no value yet.
    if (field.validity.badInput) return;
    const empty = kind === 'lines' ? [] : '';
    const now = typedValue(kind, field.value) ?? (isRequired ? empty : undefined);
    if (!isSame(now, value)) forms.draft.set(pointer, now);
    typed = { text: field.value, value: now };
  }
</script>

<Labelled {pointer} {label} {hint}>
  {#snippet children(control)}
    {#if shown === null}
      <input {...control} class="field soft" readonly value="This value can only be changed in the text." />
    {:else if kind === 'number'}
      {const { minimum, maximum, isWhole, fallback } = $derived(forms.hint(pointer))}
      <input {...control} class="field" type="number" min={minimum} max={maximum} step={isWhole ? 1 : 0.05} placeholder={fallback === undefined ? '' : String(fallback)} value={shown} oninput={type} />
    {:else if kind === 'line' && !shown.includes('\n')}
      <input {...control} class="field" dir="auto" autocomplete="off" aria-required={isRequired} value={shown} oninput={type} />
    {:else}
      <textarea {...control} class="field" dir="auto" rows="3" placeholder={kind === 'lines' ? 'One on each line' : ''} aria-required={isRequired} value={shown} oninput={type}></textarea>
    {/if}
  {/snippet}
</Labelled>

<style>
  textarea {
    display: block;
    field-sizing: content;
    min-height: 4rem;
    max-height: 18rem;
  }
</style>
