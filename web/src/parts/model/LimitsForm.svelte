<script lang="ts">
  import { tick } from 'svelte';
  import { decimalOf, wholeNumberOf } from '../../lib/model/limits';
  import { type LimitChanges, type LimitState, modelRequests, reasonOf } from '../../lib/model/requests';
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

  type Field = (typeof FIELDS)[number];

  let limits = $state.raw<LimitState | null>(null);
  const texts = $state<Record<string, string>>({});
  /** The text that each field had when it last agreed with the server. Only the fields that differ from it are sent. */
  const savedTexts: Record<string, string> = {};
  let mistakes = $state.raw<Field[]>([]);
  let outcome = $state('');
  let failure = $state<string | null>(null);
  let form = $state<HTMLFormElement>();
  /** Requests are sent one after the other, so that the latest values win. */
  let saving = Promise.resolve(true);

  const isChanged = ({ name }: Field): boolean => texts[name] !== savedTexts[name];

  /** Shows the server's values, except in the fields that hold something unsaved. */
  function show(found: LimitState): void {
    for (const field of FIELDS) {
      const text = String(found.values[field.name] ?? '');
      if (!isChanged(field)) texts[field.name] = text;
      savedTexts[field.name] = text;
    }
    limits = found;
  }

  modelRequests.limits().then(show, (error) => (failure = reasonOf(error)));

  /** Null for an empty field, and NaN for anything that the field doesn't take. */
  function typedValue({ name, min, max, read }: Field): number | null {
    const text = texts[name]?.trim() ?? '';
    if (text === '') return null;
    const value = read(text);
    return value >= min && value <= max ? value : NaN;
  }

  function describeMistake({ label, min, max, read }: Field): string {
    const kind = read === wholeNumberOf ? 'a whole number' : 'a number';
    return `${label}: enter ${kind} from ${min.toLocaleString('en')} to ${max.toLocaleString('en')}. This limit was not saved.`;
  }

  /** A mistake in one field doesn't keep the others from being saved. Returns whether all are. */
  async function send(): Promise<boolean> {
    const changed = FIELDS.filter(isChanged);
    mistakes = changed.filter((field) => Number.isNaN(typedValue(field)));
    const valid = changed.filter((field) => !mistakes.includes(field));
    failure = null;
    if (valid.length === 0) return mistakes.length === 0;

    const sentTexts = { ...texts };
    const changes: LimitChanges = Object.fromEntries(valid.map((field) => [field.name, typedValue(field)]));
    try {
      const found = await modelRequests.changeLimits(changes);
      for (const { name } of valid) savedTexts[name] = sentTexts[name] ?? '';
      show(found);
      outcome = mistakes.length === 0 ? 'Saved. The limits apply from the next answer on.' : 'The other limits are saved.';
      onsaved();
      return mistakes.length === 0;
    } catch (error) {
      failure = reasonOf(error);
      return false;
    }
  }

  function save(event?: Event): void {
    event?.preventDefault();
    saving = saving.then(send);
  }

  /** Saves what is still unsaved. If something can't be saved, it shows why and returns false. */
  export async function finish(): Promise<boolean> {
    save();
    if (await saving) return true;
    await tick();
    form?.querySelector<HTMLElement>('[aria-invalid=true]')?.focus();
    form?.querySelector('[role=alert]')?.scrollIntoView({ block: 'nearest' });
    return false;
  }

  const saveCheck = async (checkEveryLine: boolean): Promise<unknown> => (limits = await modelRequests.changeLimits({ checkEveryLine }));
</script>

{#if limits && model !== null}<MeaningRecall canChange={limits.canChange} />{/if}
{#if limits}<DangerCheck {limits} {model} save={saveCheck} />{/if}
<form aria-labelledby="model-limits" onsubmit={save} onchange={save} oninput={() => (outcome = '')} bind:this={form}>
  <h3 id="model-limits">Size and cost</h3>
  {#if limits}
    <div class="fields">
      {#each FIELDS as { name, setting, label, usual, read } (name)}
        {const source = $derived(limits.fixed[setting])}
        {const isIgnored = $derived(name === 'temperature' && ignoresTemperature)}
        <div>
          <label class="label" for="limit-{name}">{label}</label>
          <input id="limit-{name}" class="field" inputmode={read === wholeNumberOf ? 'numeric' : 'decimal'} autocomplete="off" placeholder={name === 'callsPerDayMax' ? (limits.callsPerDay?.toLocaleString('en') ?? usual) : usual} disabled={source !== undefined || !limits.canChange} aria-invalid={mistakes.some((field) => field.name === name)} aria-describedby={source || isIgnored ? `limit-${name}-hint` : undefined} bind:value={texts[name]} />
          <div id="limit-{name}-hint">
            {#if isIgnored}<p class="hint">{model} ignores the temperature.</p>{/if}
            {#if source}<p class="soft hint">Set by {source}, so change it there.</p>{/if}
          </div>
        </div>
      {/each}
    </div>
    {#each mistakes as field (field.name)}<p class="failure" role="alert">{describeMistake(field)}</p>{/each}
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
