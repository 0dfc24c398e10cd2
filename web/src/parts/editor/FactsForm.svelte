<script lang="ts">
  import { asText } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Choice from './Choice.svelte';
  import Condition from './Condition.svelte';
  import Entries from './Entries.svelte';
  import Field from './Field.svelte';
  import Fold from './Fold.svelte';
  import Names from './Names.svelte';
  import Switch from './Switch.svelte';

  const forms = getForms();
</script>

<p class="editor-lead">What is true in the world, and who knows it. Characters tell people what they know, unless it is a secret.</p>
<Entries list="/facts" noun="fact" describe={({ text, secret }) => [asText(text), secret ? 'Secret' : '']} fresh={() => ({ text: '' })}>
  {#snippet form(at)}
    <Field pointer="{at}/text" label="Fact" kind="text" isRequired />
    <Names pointer="{at}/known_by" label="Known by" options={forms.audiences} everybody="Everybody knows it" hint="Who knows it from the start. If the list is empty, nobody does." />
    <Switch pointer="{at}/secret" label="It is a secret" hint="Without a condition, a script never tells it, but a language model can be talked into it." />
    <Field pointer="{at}/id" label="Id" hint="A name by which other facts and your game refer to it. Players keep the fact when it changes." />

    <Condition pointer="{at}/tell_if" title="When the secret may be told" />
    <Fold title="How it is told" pointers={['says', 'asked_by', 'covers'].map((key) => `${at}/${key}`)}>
      <Field pointer="{at}/says" label="In their words" kind="text" hint="What a character says when no language model speaks. Default: the fact itself." />
      <Field pointer="{at}/asked_by" label="Words that ask for it" kind="lines" hint="The words of the fact itself always count." />
      <Choice pointer="{at}/covers" label="It is a lie that hides" options={forms.facts} none="Nothing: it is true" hint="A person is told the lie until they have heard that secret." />
    </Fold>
    {#if forms.value('/mystery') !== undefined}
      <Fold title="What it means for the case" pointers={['clears', 'accuses', 'found_by_game'].map((key) => `${at}/${key}`)}>
        <Names pointer="{at}/clears" label="It clears" options={forms.audiences} hint="The mystery can be solved when true facts clear everybody but the culprit." />
        <Names pointer="{at}/accuses" label="It points to" options={forms.audiences} hint="Rightly or not." />
        <Switch pointer="{at}/found_by_game" label="Your game gives it to the player" hint="The check then counts it as found." />
      </Fold>
    {/if}
  {/snippet}
</Entries>
