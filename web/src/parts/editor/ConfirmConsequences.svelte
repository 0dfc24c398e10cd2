<script lang="ts">
  import type { Draft } from '../../lib/editor/draft.svelte';
  import { type Consequence, sentence } from '../../lib/editor/requests';
  import Confirm from '../Confirm.svelte';

  // Says who would lose what, before a text is saved. The operator can say that a character or a fact is an earlier one.

  interface Props {
    draft: Draft;
    onsave: () => void;
    onclose: () => void;
  }
  let { draft, onsave, onclose }: Props = $props();

  let list = $state<HTMLElement>();
  const isBusy = $derived(draft.isPending || draft.isSaving);

  async function choose({ pointer, value }: NonNullable<Consequence['choice']>): Promise<void> {
    // The button that has the focus is about to go.
    list?.focus();
    draft.set(pointer, value);
    await draft.settle();
  }
</script>

<Confirm
  title="Before you save"
  text="People have talks, notes or saves that this change concerns. The version that you replace stays under Earlier versions."
  verb="Save it like this"
  isHeld={isBusy || draft.problems.length > 0}
  drop={async () => onsave()}
  {onclose}
>
  <ul bind:this={list} tabindex="-1" aria-label="Consequences" aria-live="polite" aria-busy={isBusy}>
    {#each draft.consequences as { message, choice }}
      <li>
        <p>{sentence(message)}</p>
        {#if choice}<button type="button" class="button small" disabled={isBusy} onclick={() => choose(choice)}>{choice.label}</button>{/if}
      </li>
    {:else}
      <li>{draft.problems.length > 0 ? 'The text has a problem now: go back and correct it.' : 'Now nobody loses anything.'}</li>
    {/each}
  </ul>
</Confirm>

<style>
  ul {
    display: grid;
    gap: var(--s3);
    list-style: none;
    outline: none;
  }
  li {
    display: grid;
    justify-items: start;
    gap: var(--s2);
    padding: var(--s2) var(--s3);
    border-left: 3px solid var(--brass);
    overflow-wrap: anywhere;
  }
  li button {
    height: auto;
    white-space: normal;
  }
</style>
