<script lang="ts">
  import { Answer } from '../lib/api/answer.svelte';
  import { to } from '../lib/route';
  import { fetchSharedAddress } from '../lib/talks/address';
  import { copy } from '../lib/talks/clipboard';
  import { isLocalLink } from '../lib/talks/local-link';
  import { worlds } from '../lib/worlds.svelte';

  // A link to a page of this server, as somebody else can open it.
  let { path, label }: { path: string; label: string } = $props();

  const address = new Answer(fetchSharedAddress);
  let chosen = $state(0);
  let copied = $state<string | null>(null);

  const link = $derived((address.value?.origins[chosen] ?? location.origin) + path);
</script>

{#if address.value}
  {const { reach, origins } = $derived(address.value)}
  <div class="link">
    <input class="field" readonly aria-label={label} value={link} onfocus={(event) => event.currentTarget.select()} />
    <button type="button" class="button primary" onclick={async () => (copied = (await copy(link)) ? link : null)}>Copy</button>
    <p class="soft" aria-live="polite">{copied === link ? 'Copied.' : ''}</p>
    {#if isLocalLink(link)}
      <p role="note">
        <strong>This link works only on this computer.</strong>
        {#if worlds.isOperator}<a href={to.server()}>See how to let others in</a>.{:else}Whoever runs the server can let others in.{/if}
      </p>
    {:else if reach === 'network'}
      <p class="soft">It works in this computer’s network, such as your Wi-Fi. If it doesn’t open there, allow Parlor in the firewall.</p>
      {#if origins.length > 1}
        <select class="field" aria-label="This computer’s address in the link" bind:value={chosen}>
          {#each origins as origin, index (index)}<option value={index}>{origin}</option>{/each}
        </select>
      {/if}
    {/if}
  </div>
{/if}

<style>
  .link {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--s1) var(--s2);
    width: 100%;
  }
  p,
  select {
    grid-column: 1 / -1;
    font-size: var(--text-s);
  }
</style>
