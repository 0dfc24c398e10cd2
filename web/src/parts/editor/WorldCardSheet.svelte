<script lang="ts">
  import { untrack } from 'svelte';
  import type { CardText } from '../../lib/characters/card';
  import { isSame } from '../../lib/editor/document';
  import { sentence } from '../../lib/editor/requests';
  import CardFields from '../characters/card/CardFields.svelte';
  import CardForm from '../characters/card/CardForm.svelte';
  import Confirm from '../Confirm.svelte';
  import Sheet from '../Sheet.svelte';

  interface Props {
    name: string;
    stored: CardText;
    onsave: (text: CardText) => Promise<void>;
    onclose: () => void;
  }
  let { name, stored, onsave, onclose }: Props = $props();

  let text = $state(untrack(() => structuredClone(stored)));
  let isBusy = $state(false);
  let isLeaving = $state(false);
  let failure = $state<string | null>(null);

  const isChanged = (): boolean => !isSame(text, stored);

  async function save(): Promise<void> {
    isBusy = true;
    failure = null;
    try {
      if (isChanged()) await onsave($state.snapshot(text));
      onclose();
    } catch (error) {
      failure = sentence(error);
    }
    isBusy = false;
  }
</script>

<svelte:window onbeforeunload={(event) => isChanged() && event.preventDefault()} />

{#if isLeaving}
  <Confirm title="Drop your changes?" text="What you changed in the card of {name} is not in the world yet." verb="Drop them" drop={async () => onclose()} onclose={() => (isLeaving = false)} />
{:else}
  <Sheet title="The card of {name}" about="This is the world’s own copy. It changes when you save the world." onclose={() => (isChanged() ? (isLeaving = true) : onclose())}>
    <CardForm verb={isBusy ? 'One moment …' : 'Use these changes'} isHeld={isBusy} {failure} onsave={save}><CardFields bind:text /></CardForm>
  </Sheet>
{/if}
