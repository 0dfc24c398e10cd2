<script lang="ts">
  import { getForms } from '../../lib/editor/forms.svelte';
  import Field from './Field.svelte';
  import Fold from './Fold.svelte';
  import Group from './Group.svelte';
  import Names from './Names.svelte';

  // What a person must have reached before a secret is told or an action is taken.
  let { pointer, title }: { pointer: string; title: string } = $props();

  const forms = getForms();
</script>

<Fold {title} pointers={[pointer]}>
  <Group {pointer}>
    <Field pointer="{pointer}/trust" label="Trust" kind="number" hint="How much the character must like the person in this talk. One kind line is enough for 0.25, and two for 0.45." />
    <Names pointer="{pointer}/knows" label="Facts that the person knows" options={forms.facts} hint="Only facts with an id can be chosen." />
    {#if forms.value('/mystery') !== undefined && pointer.startsWith('/facts/')}
      <Names pointer="{pointer}/contradiction" label="Two notes that contradict each other" options={forms.facts} hint="The player must put both to the suspect at once." />
    {/if}
  </Group>
</Fold>
