<script lang="ts">
  import { describe } from '../../lib/api/client';
  import { questions, type UsageReport } from '../../lib/api/questions';
  import { duration, moment, money } from '../../lib/figures';
  import { count, fullTime, plural } from '../../lib/format';

  const DAYS = 7;
  const ROWS_MAX = 100;
  let report = $state.raw<UsageReport | null>(null);
  let failure = $state<string | null>(null);
  const ofOwnLife = $derived(
    (report?.budgets ?? []).flatMap(({ world, ownLifeCalls }) =>
      ownLifeCalls && ownLifeCalls.spent > 0 ? [{ world: `${world}, among the characters`, calls: ownLifeCalls, tokens: { spent: 0, max: null, left: null } }] : [],
    ),
  );
  /** Budgets that limit something. */
  const budgets = $derived(
    [...(report?.serverBudget ? [{ ...report.serverBudget, world: 'All worlds together' }] : []), ...(report?.budgets ?? []), ...ofOwnLife]
      .filter(({ calls, tokens }) => calls.max !== null || tokens.max !== null),
  );
  const rows = $derived(report?.items.slice(0, ROWS_MAX) ?? []);
  const unpriced = $derived(report?.items.reduce((sum, { unpricedCalls }) => sum + unpricedCalls, 0) ?? 0);
  const total = $derived(report?.items.reduce((sum, { cost }) => sum + cost, 0) ?? 0);

  const EVERY_MS = 15_000;

  function load(): void {
    questions.usage(DAYS).then(
      (found) => ((report = found), (failure = null)),
      (error) => (failure = describe(error)),
    );
  }
  $effect(() => {
    load();
    const timer = setInterval(() => !document.hidden && load(), EVERY_MS);
    return () => clearInterval(timer);
  });

  const latency = (ms: number | null): string => (ms === null ? '–' : duration(ms * 1_000));
  const costOf = ({ cost, unpricedCalls }: UsageReport['items'][number]): string =>
    unpricedCalls === 0 ? money(cost, report?.currency) : `${cost > 0 ? `${money(cost, report?.currency)} + ` : ''}unpriced`;
  const left = (share: { left: number | null }): string => (share.left === null ? 'no limit' : count(share.left));
</script>

<section aria-labelledby="usage">
  <h2 id="usage">Language models, last seven days</h2>
  {#if report === null}
    <p class="soft">{failure ? `Can’t be loaded: ${failure}` : 'Asking …'}</p>
  {:else}
    {#if report.hidesWorlds}
      <p class="soft">
        The figures of some worlds are hidden from you. To see them, sign in as an administrator, or run
        <code>parlor usage</code> on the server’s machine.
      </p>
    {:else if rows.length === 0}
      <p class="soft">No model was called in this period.</p>
    {/if}
    {#if rows.length > 0}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="wide" tabindex="0" role="group" aria-label="Table of calls">
        <table>
          <thead>
            <tr>
              <th scope="col">Day</th><th scope="col">World</th><th scope="col">Model</th>
              <th scope="col" class="num">Calls</th><th scope="col" class="num">Tokens in</th>
              <th scope="col" class="num">Of those, cached</th><th scope="col" class="num">Tokens out</th>
              <th scope="col" class="num">Cost</th>
              <th scope="col" class="num">Median time</th><th scope="col" class="num">Slowest 1%</th>
              <th scope="col" class="num">Failed</th><th scope="col" class="num">Unusable</th>
              <th scope="col" class="num">Over budget</th><th scope="col" class="num">Fallbacks</th>
            </tr>
          </thead>
          <tbody>
            {#each rows as row (`${row.day} ${row.world} ${row.model}`)}
              <tr>
                <td class="figure">{row.day}</td><td>{row.world}</td><td>{row.model}</td>
                <td class="num">{count(row.calls)}</td><td class="num">{count(row.tokensIn)}</td>
                <td class="num">{count(row.tokensCached)}</td><td class="num">{count(row.tokensOut)}</td>
                <td class="num">{costOf(row)}</td>
                <td class="num">{latency(row.latencyMs.p50)}</td><td class="num">{latency(row.latencyMs.p99)}</td>
                <td class="num">{count(row.failed)}</td><td class="num">{count(row.discarded)}</td>
                <td class="num">{count(row.overBudget)}</td><td class="num">{count(row.fallbacks)}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
      {#if report.items.length > rows.length}
        <p class="soft">These are the newest {ROWS_MAX} rows. <code>parlor usage</code> prints them all.</p>
      {/if}
      {#if total > 0}<p>Together they cost {money(total, report.currency)}. Prices come from the setting <code>prices</code>, or else from the provider’s list, which is in US dollars.</p>{/if}
      {#if unpriced > 0}<p class="soft">The cost of {plural(unpriced, 'call')} is unknown: neither the setting <code>prices</code> nor the provider had a price for the model then.</p>{/if}
    {/if}
    {#if report.latestFailures.length > 0}
      <h3>The latest failure of each model</h3>
      <dl>
        {#each report.latestFailures as last (last.model)}
          <dt>{last.model}, <time datetime={last.at} title={fullTime(last.at)}>{moment(last.at, Date.now())}</time></dt>
          <dd>{last.message}</dd>
          {#if last.providerSaid}<dd>The provider said: <q>{last.providerSaid}</q></dd>{/if}
        {/each}
      </dl>
    {/if}
    {#if budgets.length > 0}
      <h3>Remaining in today’s budgets</h3>
      <table>
        <thead><tr><th scope="col">World</th><th scope="col" class="num">Calls</th><th scope="col" class="num">Tokens</th></tr></thead>
        <tbody>
          {#each budgets as budget (budget.world)}
            <tr><td>{budget.world}</td><td class="num">{left(budget.calls)}</td><td class="num">{left(budget.tokens)}</td></tr>
          {/each}
        </tbody>
      </table>
    {/if}
  {/if}
</section>

<style>
  p {
    margin-block: var(--s2);
  }
  dl {
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  dt {
    margin-top: var(--s2);
    color: var(--ink-soft);
  }
  h3 {
    font-size: var(--text-m);
    margin: var(--s4) 0 var(--s2);
  }
</style>
