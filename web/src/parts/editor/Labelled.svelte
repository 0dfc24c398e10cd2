<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { HTMLAttributes } from 'svelte/elements';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Problems from './Problems.svelte';

  // The label, the hint and the problems around the control for one key.

  interface Props {
    pointer: string;
    /** Null if the control brings its own. */
    label: string | null;
    /** The label that the control brings. */
    ownLabel?: string;
    /** Default: the key's description in the schema. */
    hint?: string | undefined;
    /** Gets the attributes that connect the control with the rest. */
    children: Snippet<[Pick<HTMLAttributes<HTMLElement>, 'id' | 'aria-describedby' | 'aria-invalid'>]>;
  }
  let { pointer, label, ownLabel, hint, children }: Props = $props();

  const id = $props.id();
  const forms = getForms();
  const problems = $derived(forms.problemsAt(pointer));
  const description = $derived(hint ?? forms.hint(pointer).description);

  $effect(() => {
    const name = label ?? ownLabel;
    if (name) forms.noteLabel(pointer, name);
  });
</script>

<div {@attach forms.place(pointer)}>
  {#if label !== null}<label class="label" for={id}>{label}</label>{/if}
  {@render children({ id, 'aria-describedby': `${id}-problems ${id}-hint`, 'aria-invalid': problems.length > 0 })}
  <Problems {problems} id="{id}-problems" />
  {#if description}<p class="editor-hint" id="{id}-hint">{description}</p>{/if}
</div>
