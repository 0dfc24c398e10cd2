<script lang="ts">
  import { tick, untrack } from 'svelte';
  import { duration } from '../../lib/figures';
  import { type ConnectRequest, type ModelState, modelRequests, reasonOf, WAITING } from '../../lib/model/requests';
  import GeminiTerms from './GeminiTerms.svelte';

  let { status, connect }: { status: ModelState; connect: (request: ConnectRequest) => Promise<void> } = $props();

  /** `example` is a sample address, for self-hosted providers that need no key. The `usual` address is filled in. */
  const PROVIDERS = [
    { title: 'Google Gemini', api: 'gemini', example: null, needsAddress: false },
    { title: 'OpenAI', api: 'openai', example: null, needsAddress: false },
    { title: 'Anthropic', api: 'anthropic', example: null, needsAddress: false },
    { title: 'OpenRouter', api: 'openai', example: null, needsAddress: true, usual: 'https://openrouter.ai/api/v1' },
    { title: 'KoboldCpp', api: 'openai', example: 'http://gpu:5001/v1', needsAddress: true, usual: 'http://127.0.0.1:5001/v1' },
    { title: 'Ollama', api: 'ollama', example: 'http://gpu:11434', needsAddress: true },
    { title: 'Another server with OpenAI’s API', api: 'openai', example: 'http://gpu:8000/v1', needsAddress: true },
  ] as const;
  /** The list entry that switches back to typing a name. No model's name has two dots in a row. */
  const UNLISTED = '..';

  /** Somebody who chooses another model mostly stays with their provider. */
  const current = untrack(() => status.current);
  const ofCurrentApi = PROVIDERS.filter(({ api }) => api === current?.provider);
  const currentProvider = current?.address
    ? (ofCurrentApi.find((one) => 'usual' in one && one.usual === current.address) ?? ofCurrentApi.at(-1))
    : ofCurrentApi[0];

  let provider = $state.raw<(typeof PROVIDERS)[number]>(currentProvider ?? PROVIDERS[0]);
  let address = $state(current?.address ?? '');
  let key = $state('');
  let workspace = $state(untrack(() => status.workspace) ?? '');
  let model = $state('');
  let listed = $state.raw<string[]>([]);
  let doing = $state<'list' | 'test' | 'connect' | null>(null);
  let outcome = $state('');
  let failure = $state<string | null>(null);
  let form = $state<HTMLFormElement>();

  const usesDefaultAddress = $derived(!provider.needsAddress && address.trim() === '');
  const variable = $derived(usesDefaultAddress ? status.keyVariables[provider.api] : undefined);
  const isKeyKept = $derived(status.keepsKey && status.current?.provider === provider.api && (status.current.address ?? '') === address.trim());
  const access = $derived({ provider: provider.api, address, key: variable ? null : key, workspace });

  function forgetAnswers(): void {
    listed = [];
    outcome = '';
    failure = null;
  }

  /** Clears the form, so that a key typed for one provider is never sent to another. */
  function startOver(): void {
    key = model = '';
    address = 'usual' in provider ? provider.usual : '';
    workspace = provider.api === 'anthropic' ? (status.workspace ?? '') : '';
    forgetAnswers();
  }

  async function focusModel(): Promise<void> {
    await tick();
    document.getElementById('model-name')?.focus();
  }

  async function attempt(what: NonNullable<typeof doing>, request: () => Promise<void>): Promise<void> {
    if (doing !== null) return;
    doing = what;
    outcome = '';
    failure = null;
    try {
      await request();
    } catch (error) {
      failure = reasonOf(error);
    } finally {
      doing = null;
    }
    await tick();
    form?.querySelector('.answer')?.scrollIntoView({ block: 'nearest' });
  }

  async function list(): Promise<void> {
    if (!form?.querySelector<HTMLInputElement>('#model-address')?.reportValidity()) return;
    await attempt('list', async () => {
      listed = (await modelRequests.list(access)).items;
      if (listed.length === 0) outcome = 'It lists no models. Type the name of one.';
      else if (!listed.includes(model)) model = listed.length === 1 ? (listed[0] ?? '') : '';
      await focusModel();
    });
  }

  async function test(): Promise<void> {
    if (!form?.reportValidity()) return;
    await attempt('test', async () => {
      const { reply, elapsedMs } = await modelRequests.test({ ...access, model });
      const time = duration(elapsedMs * 1_000);
      outcome = reply === null ? `It answered in ${time}, but not to “Hello!”.` : `It works. To “Hello!” it said “${reply}” in ${time}.`;
    });
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt('connect', () => connect({ ...access, model }));
  }

  function chosen(): void {
    outcome = '';
    if (model !== UNLISTED) return;
    model = '';
    listed = [];
    void focusModel();
  }
</script>

<form aria-label="Another provider or model" autocomplete="off" onsubmit={submit} bind:this={form}>
  <div>
    <label class="label" for="model-provider">Provider</label>
    <select id="model-provider" class="field" bind:value={provider} onchange={startOver}>
      {#each PROVIDERS as one (one.title)}<option value={one}>{one.title}</option>{/each}
    </select>
  </div>
  <div>
    <label class="label" for="model-address">Address</label>
    <input id="model-address" class="field" inputmode="url" autocomplete="off" autocapitalize="off" spellcheck="false" required={provider.needsAddress} placeholder={provider.example ? `Such as ${provider.example}` : 'Only if you go through a proxy'} bind:value={address} oninput={forgetAnswers} />
  </div>
  {#if variable}
    <p class="soft hint">The key in {variable} is used, because an environment variable takes precedence over this page.</p>
  {:else}
    <div>
      <label class="label" for="model-key">API key</label>
      <input id="model-key" class="field" type="password" autocomplete="new-password" aria-describedby="model-key-hint" placeholder={isKeyKept ? 'The one you gave before' : usesDefaultAddress || provider.title === 'OpenRouter' ? '' : 'Only if it asks for one'} bind:value={key} />
      <p id="model-key-hint" class="soft hint">Kept on the server in a private file, and never shown again.</p>
    </div>
  {/if}
  {#if provider.api === 'gemini'}<GeminiTerms />{/if}
  {#if provider.api === 'anthropic'}
    <div>
      <label class="label" for="model-workspace">Workspace ID</label>
      <input id="model-workspace" class="field" autocomplete="off" autocapitalize="off" spellcheck="false" aria-describedby="model-workspace-hint" placeholder="wrkspc_…" bind:value={workspace} />
      <p id="model-workspace-hint" class="soft hint">Only for a key that is not tied to one workspace. Anthropic’s console shows the ID under Settings, Workspaces.</p>
    </div>
  {/if}
  <div>
    <label class="label" for="model-name">Model</label>
    <div class="model">
      {#if listed.length > 0}
        <select id="model-name" class="field" required bind:value={model} onchange={chosen}>
          <option value="" disabled>Choose one of {listed.length}</option>
          {#each listed as name}<option value={name}>{name}</option>{/each}
          <option value={UNLISTED}>Another name …</option>
        </select>
      {:else}
        <input id="model-name" class="field" autocomplete="off" autocapitalize="off" spellcheck="false" required placeholder="Its name" bind:value={model} />
      {/if}
      <button type="button" class="button" onclick={list}>{doing === 'list' ? 'Asking …' : 'List models'}</button>
    </div>
  </div>
  <div class="ways">
    <button type="submit" class="button primary">{doing === 'connect' ? 'Connecting …' : 'Connect'}</button>
    <button type="button" class="button" onclick={test}>{doing === 'test' ? 'Testing …' : 'Test'}</button>
  </div>
  <div class="answer">
    {#if doing === 'connect' || doing === 'test'}<p class="soft hint" role="status">{WAITING}</p>{/if}
    <p class="outcome" role="status">{outcome}</p>
    {#if failure}<p class="failure" role="alert">{failure} Nothing was changed.</p>{/if}
  </div>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
  }
  .hint {
    padding-top: var(--s1);
    font-size: var(--text-xs);
  }
  .model {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 9.5rem;
    gap: var(--s2);
  }
  .ways {
    padding-top: var(--s2);
  }
  .answer {
    font-size: var(--text-s);
    scroll-margin-bottom: var(--s4);
  }
  .outcome {
    color: var(--good);
    overflow-wrap: anywhere;
  }
</style>
