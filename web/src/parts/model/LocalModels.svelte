<script lang="ts">
  import { onMount } from 'svelte';
  import { type ConnectRequest, type FoundProvider, modelRequests, reasonOf, WAITING } from '../../lib/model/requests';

  /** Leads to a model on the server's machine, and keeps looking for one while it is mounted. */
  let { connect }: { connect: (request: ConnectRequest) => Promise<void> } = $props();

  const LOOK_EVERY_MS = 2_000;
  const FIRST_MODEL = { name: 'llama3.2', size: '2 GB' };
  const isOwnComputer = ['localhost', '127.0.0.1', '[::1]'].includes(location.hostname);

  let found = $state.raw<FoundProvider[] | null>(null);
  /** The model that was picked, by the address of its program. */
  const picked = $state<Record<string, string>>({});
  let connecting = $state<string | null>(null);
  let searchFailure = $state<string | null>(null);
  let failure = $state<string | null>(null);

  const ready = $derived(found?.filter(({ models }) => models.length > 0) ?? []);
  const empty = $derived(found?.filter(({ models }) => models.length === 0) ?? []);
  const isOllamaEmpty = $derived(empty.some(({ provider }) => provider === 'ollama'));

  onMount(() => {
    let isMounted = true;
    void (async () => {
      while (isMounted) {
        if (!document.hidden) await look();
        await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS));
      }
    })();
    return () => (isMounted = false);
  });

  async function look(): Promise<void> {
    if (connecting !== null) return;
    try {
      found = (await modelRequests.discover()).items;
      searchFailure = null;
    } catch (error) {
      found ??= [];
      searchFailure = reasonOf(error);
    }
  }

  /** A program that runs at several addresses is told apart by its port. */
  function titleOf({ title, address }: FoundProvider): string {
    const isOneOfSeveral = found?.some((other) => other.title === title && other.address !== address);
    return isOneOfSeveral ? `${title} (${new URL(address).port || address})` : title;
  }

  const modelOf = ({ address, models }: FoundProvider): string => models.find((model) => model === picked[address]) ?? models[0] ?? '';

  async function take(program: FoundProvider): Promise<void> {
    const { provider, address } = program;
    connecting = address;
    failure = null;
    try {
      await connect({ provider, address, model: modelOf(program) });
    } catch (error) {
      failure = reasonOf(error);
    } finally {
      connecting = null;
    }
  }
</script>

{#snippet pull()}<code>ollama pull {FIRST_MODEL.name}</code> in a terminal, which downloads a small model ({FIRST_MODEL.size}).{/snippet}

<section class="way" aria-labelledby="local-models">
  <h3 id="local-models">{isOwnComputer ? 'On this computer' : 'On the server’s computer'} <span class="soft">Private, but may be slow</span></h3>
  {#if ready.length === 0}
    <ol>
      <li class={{ done: isOllamaEmpty }}><a href="https://ollama.com/download" target="_blank" rel="noreferrer">Install Ollama</a>, and start it.</li>
      <li>Run {@render pull()}</li>
    </ol>
    <div class="entry">
      <p class="soft" role="status">{isOllamaEmpty ? 'Ollama is running, but has no model to talk with yet.' : 'Waiting for Ollama, LM Studio or llama.cpp …'}</p>
      <button type="button" class="button primary" disabled>Connect</button>
    </div>
  {/if}
  {#each ready as program (program.address)}
    {const title = $derived(titleOf(program))}
    <p role="status">{title} is running.</p>
    <div class="entry">
      <select class="field" aria-label="Models of {title}" bind:value={() => modelOf(program), (model) => (picked[program.address] = model)}>
        {#each program.models as model}<option value={model}>{model}</option>{/each}
      </select>
      <button type="button" class="button primary" disabled={connecting !== null} onclick={() => take(program)}>
        {connecting === program.address ? 'Connecting …' : 'Connect'}<span class="hidden-text">&nbsp;{title}</span>
      </button>
    </div>
  {/each}
  {#each empty as program (program.address)}
    {#if program.provider !== 'ollama'}
      <p class="soft">{titleOf(program)} is running, but has no model to talk with yet. Download one there.</p>
    {:else if ready.length > 0}
      <p class="soft">{titleOf(program)} has no model to talk with yet. Run {@render pull()}</p>
    {/if}
  {/each}
  {#if connecting}<p class="soft" role="status">{WAITING}</p>{/if}
  {#if failure ?? searchFailure}<p class="failure" role="alert">{failure ?? searchFailure}</p>{/if}
</section>

<style>
  .done {
    color: var(--ink-soft);
  }
  .done::after {
    content: ' ✓';
    color: var(--good);
  }
  code {
    padding: 0 var(--s1);
    background: var(--panel-deep);
    border-radius: var(--round-s);
    font-family: var(--mono);
    font-size: var(--text-xs);
    white-space: nowrap;
    user-select: all;
  }
</style>
