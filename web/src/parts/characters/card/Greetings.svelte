<script lang="ts">
  import TextField from './TextField.svelte';

  /** `label` is what one of them is called. */
  let { label, all = $bindable() }: { label: string; all: string[] } = $props();

  const noun = $derived(label.toLowerCase());
  let adder: HTMLButtonElement | undefined = $state();

  function remove(index: number): void {
    all.splice(index, 1);
    adder?.focus();
  }
</script>

{#each all as greeting, index (index)}
  <TextField label="{label} {index + 1}" bind:value={() => greeting, (typed) => (all[index] = typed)} />
  <button type="button" class="button small" onclick={() => remove(index)}>Remove {noun} {index + 1}</button>
{/each}
<button bind:this={adder} type="button" class="button small" onclick={() => all.push('')}>Add {noun}</button>
