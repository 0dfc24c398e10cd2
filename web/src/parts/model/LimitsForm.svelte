<script lang="ts">
  import { decimalOf, wholeNumberOf } from '../../lib/model/limits';
  import { type LimitState, type LimitValues, modelRequests, reasonOf } from '../../lib/model/requests';
  import DangerCheck from './DangerCheck.svelte';
  import MeaningRecall from './MeaningRecall.svelte';

  /** The server's limits for the size and cost of answers. A field is saved as soon as it is left, so that none is lost. */
  let { model, ignoresTemperature, onsaved }: { model: string | null; ignoresTemperature: boolean; onsaved: () => void } = $props();

  const DAILY_MAX = 1_000_000_000_000;
  const FIELDS = [
    { name: 'contextTokensMax', setting: 'llm_context_tokens_max', label: 'Context size, in tokens', usual: 'Up to 8,192', min: 1_024, max: 1_000_000, read: wholeNumberOf },
    { name: 'replyTokensMax', setting: 'llm_reply_tokens_max', label: 'Answer length, in tokens', usual: '1,024', min: 16, max: 65_536, read: wholeNumberOf },
    { name: 'callsPerDayMax', setting: 'llm_calls_per_day_max', label: 'Calls per day', usual: 'No limit', min: 0, max: DAILY_MAX, read: wholeNumberOf },
    { name: 'tokensPerDayMax', setting: 'llm_tokens_per_day_max', label: 'Tokens per day', usual: 'No limit', min: 0, max: DAILY_MAX, read: wholeNumberOf },
    { name: 'temperature', setting: 'llm_temperature', label: 'Temperature', usual: 'The model’s own', min: 0, max: 2, read: decimalOf },
  ] as const;

  let limits = $state.raw<LimitState | null>(null);
  const texts = $state<Record<string, string>>({});
  let outcome = $state('');
  let failure = $state<string | null>(null);
  /** Requests are sent one after the other, so that the latest values win. */
  let saving = Promise.resolve();

  function show(found: LimitState): void {
    for (const { name } of FIELDS) texts[name] = String(found.values[name] ?? '');
    limits = found;
  }

  modelRequests.limits().then(show, (error) => (failure = reasonOf(error)));

  /** Returns the values of the fields, or else a sentence about the first one that is wrong. */
  function typedValues(): LimitValues | string {
    const values: LimitValues = { checkEveryLine: limits?.values.checkEveryLine ?? null };
    for (const { name, label, min, max, read } of FIELDS) {
      const text = texts[name]?.trim() ?? '';
      const value = text === '' ? null : read(text);
      if (value !== null && !(value >= min && value <= max)) {
        const kind = read === wholeNumberOf ? 'a whole number' : 'a number';
        return `${label}: enter ${kind} from ${min.toLocaleString('en')} to ${max.toLocaleString('en')}. The limits were not saved.`;
      }
      values[name] = value;
    }
    return values;
  }

  async function send(): Promise<void> {
    const values = typedValues();
    outcome = '';
    failure = typeof values === 'string' ? values : null;
    if (typeof values === 'string') return;
    try {
      limits = await modelRequests.changeLimits(values);
      outcome = 'Saved. The limits apply from the next answer on.';
      onsaved();
    } catch (error) {
      failure = reasonOf(error);
    }
  }

  function save(event: Event): void {
    event.preventDefault();
    saving = saving.then(send);
  }

  function saveCheck(checkEveryLine: boolean): Promise<void> {
    const saved = saving.then(async () => {
      limits = await modelRequests.changeLimits({ ...limits?.values, checkEveryLine });
    });
    // The switch shows the failure.
    saving = saved.catch(() => undefined);
    return saved;
  }
</script>

{#if limits && model !== null}<MeaningRecall canChange={limits.canChange} />{/if}
{#if limits}<DangerCheck {limits} {model} save={saveCheck} />{/if}
<form aria-labelledby="model-limits" onsubmit={save} onchange={save} oninput={() => (outcome = '')}>
  <h3 id="model-limits">Size and cost</h3>
  {#if limits}
    <div class="fields">
      {#each FIELDS as { name, setting, label, usual, read } (name)}
        {const source = $derived(limits.fixed[setting])}
        {const isIgnored = $derived(name === 'temperature' && ignoresTemperature)}
        <div>
          <label class="label" for="limit-{name}">{label}</label>
          <input id="limit-{name}" class="field" inputmode={read === wholeNumberOf ? 'numeric' : 'decimal'} autocomplete="off" placeholder={usual} disabled={source !== undefined || !limits.canChange} aria-describedby={source || isIgnored ? `limit-${name}-hint` : undefined} bind:value={texts[name]} />
          <div id="limit-{name}-hint">
            {#if isIgnored}<p class="hint">{model} ignores the temperature.</p>{/if}
            {#if source}<p class="soft hint">Set by {source}, so change it there.</p>{/if}
          </div>
        </div>
      {/each}
    </div>
    <p class="soft hint">
      An empty field has the default. If you enter a context size, memories may fill all of it, even in a new talk.
      The daily limits are for all worlds together, from midnight UTC. Summaries may use an extra tenth, and embeddings
      have a separate allowance of the same size as the limit.
    </p>
    {#if limits.canChange}
      <div class="ways"><button type="submit" class="button">Save the limits</button></div>
    {:else}
      <p class="soft hint">On this server, change them in parlor.toml and start it again.</p>
    {/if}
    <p class="saved" role="status">{outcome}</p>
  {/if}
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
  }
  .fields {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(10rem, 1fr));
    gap: var(--s3);
  }
  .hint {
    font-size: var(--text-xs);
    overflow-wrap: anywhere;
  }
  .saved {
    color: var(--good);
    font-size: var(--text-s);
  }
</style>
