<script lang="ts">
  import { describe } from '../../lib/api/client';
  import { me } from '../../lib/me.svelte';

  /** Follows the account, and shows a choice until the server has answered. */
  let isAllowed = $derived(me.account?.gossip ?? true);
  let failure = $state<string | null>(null);

  async function keep(): Promise<void> {
    failure = null;
    try {
      await me.allowGossip(isAllowed);
    } catch (error) {
      failure = describe(error);
      isAllowed = me.account?.gossip ?? true;
    }
  }
</script>

<label><input type="checkbox" role="switch" bind:checked={isAllowed} onchange={keep} /> Characters may pass on what I say</label>
{#if failure}
  <p class="failure" role="alert">{failure}</p>
{:else}
  <p class="soft" role="status">
    {me.account?.gossip === false
      ? 'From now on, nothing that you say is passed on.'
      : 'When you join in, they may tell other characters. They keep whispers to themselves, and what sounds painful.'}
  </p>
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
  .failure {
    color: var(--velvet);
  }
</style>
