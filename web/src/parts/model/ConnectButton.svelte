<script lang="ts">
  import { modelOffer } from '../../lib/model/offer.svelte';
  import { worlds } from '../../lib/worlds.svelte';

  /**
   * Opens the sheet. Only the operator sees it. `hasModel`: a model is already connected. `inline`:
   * the button is as small as the surrounding text.
   */
  let { hasModel = false, inline = false }: { hasModel?: boolean; inline?: boolean } = $props();
</script>

{#if worlds.isOperator}
  <button type="button" class={inline ? 'inline' : 'button small'} aria-haspopup="dialog" onclick={() => (modelOffer.isOpen = true)}>
    {hasModel ? 'Change the model' : 'Connect a model'}
  </button>
{/if}

<style>
  .inline {
    flex: none;
    min-height: 1.75rem;
    color: var(--brass);
    font-weight: 500;
    text-decoration: underline;
    text-underline-offset: 0.2em;
  }
</style>
