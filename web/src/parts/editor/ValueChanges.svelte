<script lang="ts">
  import { below, isTable } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Field from './Field.svelte';
  import Flag from './Flag.svelte';
  import Fold from './Fold.svelte';
  import Group from './Group.svelte';
  import Switch from './Switch.svelte';

  // What an action does to the player's values.
  let { action }: { action: string } = $props();

  const forms = getForms();
  const pointer = $derived(`${action}/change`);
  const stopping = $derived(`${action}/stop_at_bounds`);
</script>

<Fold title="What it changes" pointers={[pointer, stopping]}>
  <Group {pointer}>
    {#each forms.values as { name, isFlag } (name)}
      {const at = $derived(below(pointer, name))}
      {#if isFlag}
        <Flag pointer={at} label="Sets {name} to" none="No change" />
      {:else if isTable(forms.value(at))}
        <div class="editor-pair">
          <Field pointer="{at}/argument" label="Adds to {name} the argument" hint="" isRequired />
          <Field pointer="{at}/times" label="Multiplied by" kind="number" hint="" />
        </div>
      {:else}
        <Field pointer={at} label="Adds to {name}" kind="number" hint="" />
      {/if}
    {:else}
      <p class="editor-lead">The world has no values yet. Add some under Values.</p>
    {/each}
  </Group>
  {#if forms.values.some(({ isFlag }) => !isFlag)}
    <Switch pointer={stopping} label="It stops at the bounds" hint="As a fine takes all that a player has. Otherwise the action is refused." />
  {/if}
</Fold>
