<script lang="ts">
  import { below } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Confirm from '../Confirm.svelte';
  import Field from './Field.svelte';
  import Fold from './Fold.svelte';
  import Group from './Group.svelte';
  import Names from './Names.svelte';
  import Switch from './Switch.svelte';

  const forms = getForms();
  let typed = $state('');
  let removing = $state<string | null>(null);

  const name = $derived(typed.trim().replaceAll(/\s+/g, '_'));
  const isFree = $derived(name !== '' && !forms.values.some((value) => value.name === name));

  async function add(start: number | boolean): Promise<void> {
    const pointer = below('/values', name);
    typed = '';
    forms.draft.set(pointer, { start });
    await forms.reveal(`${pointer}/start`);
  }

  const remove = async (value: string): Promise<void> => forms.draft.set(forms.values.length > 1 ? below('/values', value) : '/values', undefined);
</script>

<p class="editor-lead">Numbers and flags that each player has, such as coins or a key. Actions change them, and conditions test them.</p>
<Group pointer="/values">
  <div class="editor-row">
    <input class="field" autocomplete="off" aria-label="Name of a new value" placeholder="Name of a new value" bind:value={typed} />
    <button type="button" class="button small" disabled={!isFree} onclick={() => add(0)}>Add a number</button>
    <button type="button" class="button small" disabled={!isFree} onclick={() => add(false)}>Add a flag</button>
  </div>
  {#each forms.values as value (value.name)}
    {const at = $derived(below('/values', value.name))}
    <Fold title={value.name} pointers={[at]}>
      <Group pointer={at}>
        {#if value.isFlag}
          <Switch pointer="{at}/start" label="It is set at the start" hint="" />
        {:else}
          <Field pointer="{at}/start" label="At the start" kind="number" hint="" isRequired />
          <div class="editor-pair">
            <Field pointer="{at}/min" label="At least" kind="number" hint="" />
            <Field pointer="{at}/max" label="At most" kind="number" hint="" />
          </div>
          <Switch pointer="{at}/stop_at_bounds" label="Changes stop at these bounds" hint="As healing stops at full health. Not for money, which would then buy anything." />
        {/if}
        <Names pointer="{at}/known_by" label="Known by" options={forms.audiences} everybody="Every character knows it" hint="" />
        <Switch pointer="{at}/hide_from_player" label="It is hidden from the player" hint="" />
        <div><button type="button" class="button small" onclick={() => (removing = value.name)}>Remove this value</button></div>
      </Group>
    </Fold>
  {/each}
</Group>

{#if removing !== null}
  {const value = $derived(removing)}
  <Confirm title="Remove this value?" text="“{value}” is taken out of the text. The world changes when you save." verb="Remove" drop={() => remove(value)} onclose={() => (removing = null)} />
{/if}
