<script lang="ts">
  import { ask, client, describe } from '../../lib/api/client';
  import type { components } from '../../lib/api/schema';

  type Faults = components['schemas']['Faults'];

  let { mayOperate }: { mayOperate: boolean } = $props();

  const EVERY_MS = 1_000;
  const TIMES = { '10s': '10 seconds', '30s': '30 seconds', '2m': '2 minutes', '10m': '10 minutes' };
  let faults = $state.raw<Faults | null>(null);
  let failure = $state<string | null>(null);
  let lasts = $state('30s');
  /** Counts requests, so that a late response doesn't overwrite a newer one. */
  let asked = 0;

  $effect(() => {
    void load();
    const timer = setInterval(() => !document.hidden && faults?.enabled !== false && void load(), EVERY_MS);
    return () => clearInterval(timer);
  });

  async function show(question: Promise<Faults>): Promise<void> {
    const mine = ++asked;
    const answer = await question;
    if (mine === asked) faults = answer;
  }

  /** The top of the page already reports that the server is down. */
  const load = (): Promise<void> => show(ask(client.GET('/api/faults'))).catch(() => undefined);

  async function turn(kind: string, on: boolean): Promise<void> {
    const params = { path: { kind } };
    failure = null;
    await show(on ? ask(client.PUT('/api/faults/{kind}', { params, body: { for: lasts } })) : ask(client.DELETE('/api/faults/{kind}', { params }))).catch(
      (error: unknown) => (failure = describe(error)),
    );
  }
</script>

{#if faults?.enabled}
  <section aria-labelledby="faults">
    <h2 id="faults">Faults</h2>
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    {#if mayOperate}
      <label>
        Each fault ends automatically after
        <select bind:value={lasts}>
          {#each Object.entries(TIMES) as [time, words] (time)}<option value={time}>{words}</option>{/each}
        </select>
      </label>
    {/if}
    <ul>
      {#each faults.items as fault (fault.kind)}
        <li class={{ on: fault.on }}>
          <strong>{fault.kind}</strong>
          <span class="figure">{fault.on ? `on for ${fault.secondsLeft} s` : fault.secondsAhead ? `begins in ${fault.secondsAhead} s` : 'off'}</span>
          <span class="soft about">{fault.about}</span>
          {#if mayOperate}
            <button type="button" class="button small" onclick={() => turn(fault.kind, !fault.on)}>
              {fault.on ? 'End' : 'Switch on'}<span class="hidden-text">&nbsp;{fault.kind}</span>
            </button>
          {/if}
        </li>
      {/each}
    </ul>
  </section>
{/if}

<style>
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(17rem, 100%), 1fr));
    gap: var(--s3);
    margin: var(--s3) 0 0;
    padding: 0;
    list-style: none;
  }
  li {
    display: grid;
    grid-template: auto 1fr auto / 1fr auto;
    gap: var(--s2);
    padding: var(--s3);
    border: 1px solid var(--line);
  }
  .on {
    border-color: var(--velvet);
  }
  .on .figure,
  .failure {
    color: var(--velvet);
  }
  .about {
    grid-column: 1 / -1;
    font-size: var(--text-s);
  }
  button {
    justify-self: start;
  }
  select {
    width: auto;
  }
</style>
