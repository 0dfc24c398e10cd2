<script lang="ts">
  import { asText } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Quoted from '../characters/Quoted.svelte';
  import ConfirmButton from '../ConfirmButton.svelte';
  import Field from './Field.svelte';

  // A text of a card, which the world can replace with one of its own.
  interface Props {
    pointer: string;
    label: string;
    /** What the card calls the text, in lower case. */
    part: string;
    original: string;
  }
  let { pointer, label, part, original }: Props = $props();

  const forms = getForms();
  /** The field stays while it is empty, once the user has worked in it. */
  let isWriting = $state(false);

  const isReplaced = $derived(asText(forms.value(pointer)) !== '');

  function useCard(): void {
    isWriting = false;
    forms.draft.set(pointer, undefined);
  }
</script>

<div class={['override', { replaced: isReplaced }]}>
  {#if isReplaced || isWriting}
    <div onfocusin={() => (isWriting = true)}>
      <Field {pointer} label="{label} in this world" kind="text" hint="What you write here replaces the card’s {part} completely. To add something, edit the card instead." />
    </div>
  {/if}
  <Quoted label="The card’s {part}{isReplaced ? ' (replaced, so not used)' : ''}" text={original} />
  {#if isReplaced || isWriting}
    <ConfirmButton
      asks={isReplaced}
      question={{ title: `Use the card’s ${part} again?`, text: 'What you have written in its place is taken out. The world changes when you save.', verb: 'Use the card’s' }}
      drop={useCard}>Use the card’s {label.toLowerCase()} again</ConfirmButton>
  {:else}
    <button type="button" class="button small" onclick={() => (isWriting = true)}>Replace the {label.toLowerCase()}</button>
  {/if}
</div>

<style>
  .override {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s1);
  }
  .replaced {
    padding-left: var(--s3);
    border-left: 3px solid var(--brass);
  }
  .button {
    justify-self: start;
  }
</style>
