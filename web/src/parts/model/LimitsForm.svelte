<script lang="ts">
  import { type LimitState, type LimitValues, modelRequests, reasonOf } from '../../lib/model/requests';

  /** The server's limits for the size and cost of answers. */
  let { onsaved }: { onsaved: () => void } = $props();

  const DAILY_MAX = Number.MAX_SAFE_INTEGER;
  const FIELDS = [
    { name: 'contextTokensMax', setting: 'llm_context_tokens_max', label: 'Context size, in tokens', usual: 'Up to 8,192', min: 1_024, max: 1_000_000, step: 1 },
    { name: 'replyTokensMax', setting: 'llm_reply_tokens_max', label: 'Answer length, in tokens', usual: '1,024', min: 16, max: 65_536, step: 1 },
    { name: 'callsPerDayMax', setting: 'llm_calls_per_day_max', label: 'Calls per day', usual: 'No limit', min: 0, max: DAILY_MAX, step: 1 },
    { name: 'tokensPerDayMax', setting: 'llm_tokens_per_day_max', label: 'Tokens per day', usual: 'No limit', min: 0, max: DAILY_MAX, step: 1 },
    { name: 'temperature', setting: 'llm_temperature', label: 'Temperature', usual: 'The model’s own', min: 0, max: 2, step: 'any' },
  ] as const;

  let limits = $state.raw<LimitState | null>(null);
  let values = $state<LimitValues>({});
  let isSaving = $state(false);
  let outcome = $state('');
  let failure = $state<string | null>(null);

  function show(found: LimitState): void {
    limits = found;
    values = { ...found.values };
  }

  modelRequests.limits().then(show, (error) => (failure = reasonOf(error)));

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (isSaving) return;
    isSaving = true;
    outcome = '';
    failure = null;
    try {
      show(await modelRequests.changeLimits(values));
      outcome = 'Saved. The limits apply from the next answer on.';
      onsaved();
    } catch (error) {
      failure = reasonOf(error);
    } finally {
      isSaving = false;
    }
  }
</script>

<form aria-labelledby="model-limits" onsubmit={save} oninput={() => (outcome = '')}>
  <h3 id="model-limits">Size and cost</h3>
  {#if limits}
    <div class="fields">
      {#each FIELDS as { name, setting, label, usual, min, max, step } (name)}
        {@const source = limits.fixed[setting]}
        <div>
          <label class="label" for="limit-{name}">{label}</label>
          <input id="limit-{name}" class="field" type="number" {min} {max} {step} placeholder={usual} disabled={source !== undefined || !limits.canChange} aria-describedby={source && `limit-${name}-source`} bind:value={values[name]} />
          {#if source}<p id="limit-{name}-source" class="soft hint">Set by {source}, so change it there.</p>{/if}
        </div>
      {/each}
    </div>
    <p class="soft hint">
      An empty field has the default. The daily limits are for all worlds together, and a day begins at midnight UTC.
      Summaries may use a tenth more.
    </p>
    {#if limits.canChange}
      <div class="ways"><button type="submit" class="button">{isSaving ? 'Saving …' : 'Save the limits'}</button></div>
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
