<script lang="ts">
  import { names } from '../../lib/format';
  import { modelOffer } from '../../lib/model/offer.svelte';
  import { type AnyTalk, type Company, withoutModel } from '../../lib/talks/company';
  import { worlds } from '../../lib/worlds.svelte';

  let { talk, company }: { talk: AnyTalk; company: Company } = $props();

  const scripted = $derived(withoutModel(talk, company));
</script>

{#if scripted.length > 0}
  <div role="note">
    <p>
      <strong>No language model is connected,</strong> so {names(scripted)} can only give scripted answers.
      {worlds.isOperator ? '' : 'Whoever runs this server can connect one.'}
    </p>
    {#if worlds.isOperator}<button type="button" class="button small primary" aria-haspopup="dialog" onclick={() => (modelOffer.isOpen = true)}>Connect a model</button>{/if}
  </div>
{/if}

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
    margin-bottom: var(--s2);
    padding: var(--s2) var(--s3);
    background: var(--panel);
    border: 1px solid var(--brass);
    border-radius: var(--round-m);
    font-size: var(--text-s);
  }
  p {
    flex: 1 1 14rem;
    overflow-wrap: anywhere;
  }
</style>
