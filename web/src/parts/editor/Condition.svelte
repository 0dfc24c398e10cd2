<script lang="ts">
  import { untrack } from 'svelte';
  import { below, isSame } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Field from './Field.svelte';
  import Flag from './Flag.svelte';
  import Fold from './Fold.svelte';
  import Group from './Group.svelte';
  import Names from './Names.svelte';

  // What a person must have reached before a secret is told or an action is taken.
  let { pointer, title }: { pointer: string; title: string } = $props();

  const forms = getForms();

  // A number's condition goes with the last of its bounds, because an empty one is a mistake.
  $effect(() => {
    for (const { name } of forms.values) {
      const at = below(`${pointer}/values`, name);
      if (isSame(forms.value(at), {})) untrack(() => forms.draft.set(at, undefined));
    }
  });
</script>

<Fold {title} pointers={[pointer]}>
  <Group {pointer}>
    <Field pointer="{pointer}/trust" label="Trust" kind="number" hint="How much the character must like the person in this talk. One kind line is enough for 0.25, and two for 0.45." />
    <Names pointer="{pointer}/knows" label="Facts that the person knows" options={forms.facts} hint="Only facts with an id can be chosen." />
    {#if forms.value('/mystery') !== undefined && pointer.startsWith('/facts/')}
      <Names pointer="{pointer}/contradiction" label="Two notes that contradict each other" options={forms.facts} hint="The player must put both to the suspect at once." />
    {/if}
    {#each forms.values as { name, isFlag } (name)}
      {const at = $derived(below(`${pointer}/values`, name))}
      {#if isFlag}
        <Flag pointer={at} label="{name} must be" none="Either" />
      {:else}
        <div class="editor-pair">
          <Field pointer="{at}/min" label="{name} at least" kind="number" hint="" />
          <Field pointer="{at}/max" label="{name} at most" kind="number" hint="" />
        </div>
      {/if}
    {/each}
  </Group>
</Fold>
