<script lang="ts">
  import ConfirmButton from '../../ConfirmButton.svelte';
  import TextField from './TextField.svelte';

  /** `label` is what one of them is called. */
  let { label, all = $bindable() }: { label: string; all: string[] } = $props();

  const noun = $derived(label.toLowerCase());
  let adder: HTMLButtonElement | undefined = $state();

  function remove(index: number): void {
    all.splice(index, 1);
    // The question has to close first, because it holds the focus.
    setTimeout(() => adder?.focus());
  }
</script>

{#each all as greeting, index (index)}
  <TextField label="{label} {index + 1}" bind:value={() => greeting, (typed) => (all[index] = typed)} />
  <ConfirmButton
    asks={greeting.trim() !== ''}
    question={{ title: `Remove ${noun} ${index + 1}?`, text: 'Its text is taken out. The card changes when you save.', verb: 'Remove' }}
    drop={() => remove(index)}>Remove {noun} {index + 1}</ConfirmButton>
{/each}
<button bind:this={adder} type="button" class="button small" onclick={() => all.push('')}>Add {noun}</button>
