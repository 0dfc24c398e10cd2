<script lang="ts">
  import { asText } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Choice from './Choice.svelte';
  import Entries from './Entries.svelte';
  import Field from './Field.svelte';

  const forms = getForms();
</script>

<p class="editor-lead">Where characters can live. They move between places if Travel is on, under World.</p>
<Entries list="/places" noun="place" describe={({ name, about }) => [asText(name), asText(about)]} fresh={() => ({ name: forms.freeName('/places', 'New place') })}>
  {#snippet form(at, index)}
    <Field pointer="{at}/name" label="Name" hint="" isRequired />
    <Field pointer="{at}/about" label="About" kind="text" />
    <Field pointer="{at}/draws" label="Things to do" kind="lines" />
    <div class="editor-pair">
      <Field pointer="{at}/capacity" label="Capacity" kind="number" />
      <Choice pointer="{at}/via" label="Reached through" options={forms.places.toSpliced(index, 1)} none="No other place" hint="Characters stop there on the way here and back." />
    </div>
  {/snippet}
</Entries>
