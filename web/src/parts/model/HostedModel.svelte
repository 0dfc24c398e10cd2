<script lang="ts">
  import { type ConnectRequest, type ModelState, reasonOf } from '../../lib/model/requests';
  import GeminiTerms from './GeminiTerms.svelte';

  /** The shortest way to a hosted model: Gemini, which gives out keys for free. */
  let { status, connect }: { status: ModelState; connect: (request: ConnectRequest) => Promise<void> } = $props();

  let key = $state('');
  let isConnecting = $state(false);
  let failure = $state<string | null>(null);
  const variable = $derived(status.keyVariables.gemini);

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (isConnecting) return;
    isConnecting = true;
    failure = null;
    try {
      await connect({ provider: 'gemini', model: status.usualGeminiModel, key: variable ? null : key });
    } catch (error) {
      failure = reasonOf(error);
    } finally {
      isConnecting = false;
    }
  }
</script>

<form class="way" aria-labelledby="hosted-model" onsubmit={submit}>
  <h3 id="hosted-model">From Google <span class="soft">Nothing to install</span></h3>
  {#if !variable}
    <ol>
      <li><a href="https://aistudio.google.com/apikey" target="_blank" rel="noreferrer">Get a free key</a> in Google AI Studio.</li>
      <li>Paste it here to use {status.usualGeminiModel}.</li>
    </ol>
  {/if}
  <div class="entry">
    {#if variable}
      <p>Use {status.usualGeminiModel} with the key in {variable}.</p>
    {:else}
      <input class="field" type="password" autocomplete="new-password" required aria-label="Your key from Google" placeholder="Your key" bind:value={key} />
    {/if}
    <button type="submit" class="button primary">{isConnecting ? 'Connecting …' : 'Connect'}<span class="hidden-text">&nbsp;Gemini</span></button>
  </div>
  {#if failure}<p class="failure" role="alert" {@attach (told) => told.scrollIntoView({ block: 'nearest' })}>{failure}</p>{/if}
  <GeminiTerms />
</form>
