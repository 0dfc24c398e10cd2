<script lang="ts">
  import { asText } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Condition from './Condition.svelte';
  import Entries from './Entries.svelte';
  import Field from './Field.svelte';
  import Fold from './Fold.svelte';
  import Group from './Group.svelte';
  import Names from './Names.svelte';
  import ValueChanges from './ValueChanges.svelte';

  const forms = getForms();

  const fresh = () => ({ name: forms.freeName('/actions', 'new_action', '_'), description: '' });

  async function addRule(rules: string): Promise<void> {
    forms.draft.change({ op: 'append', pointer: rules, value: { when: [] } });
    await forms.reveal(`${rules}/${forms.entries(rules).length - 1}/when`);
  }

  const removeRule = (rules: string, index: number): void =>
    forms.draft.change({ op: 'remove', pointer: forms.entries(rules).length > 1 ? `${rules}/${index}` : rules });
</script>

<p class="editor-lead">What characters can do besides speaking. Parlor changes the player’s values, and reports the action to your own program, which can do more.</p>
<Entries list="/actions" noun="action" describe={({ name, description }) => [asText(name), asText(description)]} {fresh}>
  {#snippet form(at)}
    {const rules = $derived(`${at}/rules`)}
    <Field pointer="{at}/name" label="Name" isRequired />
    <Field pointer="{at}/description" label="Description" kind="text" isRequired />
    <Names pointer="{at}/by" label="Taken by" options={forms.audiences} everybody="Everybody may take it" hint="" />

    <ValueChanges action={at} />
    <Condition pointer="{at}/only_if" title="When it may be taken" />
    <Fold title="Rules for scripts" pointers={[rules]}>
      <p class="editor-lead">They decide when no language model speaks. Parameters and arguments are edited in the text.</p>
      {#each forms.entries(rules), index}
        <Group pointer="{rules}/{index}">
          <div class="editor-pair">
            <Field pointer="{rules}/{index}/when" label="When a person asks for" kind="lines" hint="" isRequired />
            <Field pointer="{rules}/{index}/says" label="The character says" kind="text" hint="" />
          </div>
          <div><button type="button" class="button small" onclick={() => removeRule(rules, index)}>Remove this rule</button></div>
        </Group>
      {/each}
      <div><button type="button" class="button small" onclick={() => addRule(rules)}>Add a rule</button></div>
    </Fold>
  {/snippet}
</Entries>
