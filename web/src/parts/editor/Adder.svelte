<script lang="ts">
  import type { HTMLSelectAttributes } from 'svelte/elements';
  import type { Option } from '../../lib/editor/forms.svelte';

  // Adds one of the options. It has a button, because arrow keys change a closed list's choice at once.

  interface Props extends HTMLSelectAttributes {
    options: readonly Option[];
    /** The button's name for screen readers. */
    action: string;
    onadd: (value: string) => void;
  }
  let { options, action, onadd, ...control }: Props = $props();

  let chosen = $state('');

  function add(): void {
    if (options.some(({ value }) => value === chosen)) onadd(chosen);
    chosen = '';
  }
</script>

<div>
  <select {...control} class="field" bind:value={chosen}>
    <option value="">{options.length > 0 ? 'Choose …' : 'Nothing to choose'}</option>
    {#each options as option}<option value={option.value}>{option.label}</option>{/each}
  </select>
  <button type="button" class="button" aria-label={action} onclick={add}>Add</button>
</div>

<style>
  div {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--s2);
  }
</style>
