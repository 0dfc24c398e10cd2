<script lang="ts">
  import { describe } from '../lib/api/client';

  interface Props {
    label: string;
    /** The value that is stored on the server. */
    isOn: boolean;
    /** A sentence that explains the current value. */
    meaning: string;
    save: (isOn: boolean) => Promise<unknown>;
  }
  let { label, isOn, meaning, save }: Props = $props();

  /** Shows the user's choice while the server's response is pending. */
  let isChosen = $derived(isOn);
  let failure = $state<string | null>(null);

  async function keep(): Promise<void> {
    failure = null;
    try {
      await save(isChosen);
    } catch (error) {
      failure = describe(error);
      isChosen = isOn;
    }
  }
</script>

<label><input type="checkbox" role="switch" bind:checked={isChosen} onchange={keep} /> {label}</label>
{#if failure}
  <p class="failure" role="alert">{failure}</p>
{:else}
  <p class="soft" role="status">{meaning}</p>
{/if}

<style>
  label {
    display: flex;
    align-items: center;
    gap: var(--s2);
    min-height: 2.5rem;
    cursor: pointer;
  }
  input {
    flex: none;
    width: 1.125rem;
    height: 1.125rem;
    margin: 0;
    accent-color: var(--action);
  }
  p {
    font-size: var(--text-s);
  }
</style>
