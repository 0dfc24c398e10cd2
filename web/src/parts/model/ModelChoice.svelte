<script lang="ts">
  import type { ConnectRequest, ModelState } from '../../lib/model/requests';
  import Fold from '../Fold.svelte';
  import HostedModel from './HostedModel.svelte';
  import LocalModels from './LocalModels.svelte';
  import ProviderForm from './ProviderForm.svelte';

  /** Shows the two shortest ways to a model, and all others on request. */
  let { status, connect }: { status: ModelState; connect: (request: ConnectRequest) => Promise<void> } = $props();

  /** The sheet finds a local program by itself, but other models of a hosted provider are listed only in the form. */
  const isHosted = $derived(status.current !== null && !status.current.address?.startsWith('http://'));
</script>

<div class="choice">
  <LocalModels {connect} />
  <HostedModel {status} {connect} />
  <Fold isOpen={isHosted} title="Another provider or model" aside="OpenRouter, OpenAI, Anthropic, KoboldCpp …">
    <ProviderForm {status} {connect} />
  </Fold>
</div>

<style>
  .choice {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s4);
  }
  .choice :global {
    .way {
      display: grid;
      grid-template-columns: minmax(0, 1fr);
      gap: var(--s2);
      font-size: var(--text-s);
    }
    .way + .way {
      padding-top: var(--s4);
      border-top: 1px solid var(--line);
    }
    .way h3 span {
      margin-left: var(--s1);
      font-family: var(--sans);
      font-size: var(--text-xs);
      font-weight: 400;
    }
    .way ol {
      padding-left: 1.25rem;
      list-style: decimal;
    }
    .way li a {
      color: var(--brass);
      font-weight: 500;
      text-decoration-color: currentColor;
    }
    .entry {
      display: grid;
      grid-template-columns: minmax(0, 1fr) auto;
      align-items: center;
      gap: var(--s2);
    }
  }
</style>
