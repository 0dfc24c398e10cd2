<script lang="ts">
  import { ask, client, describe } from '../../lib/api/client';
  import { questions } from '../../lib/api/questions';
  import { money } from '../../lib/figures';
  import { plural } from '../../lib/format';
  import { worlds } from '../../lib/worlds.svelte';

  const reports = Promise.all([ask(client.GET('/me/usage', { params: { query: { days: 1 } } })), questions.usage(1)]);
  const sum = (numbers: number[]): number => numbers.reduce((all, one) => all + one, 0);
</script>

{#await reports}
  <p class="soft">Asking …</p>
{:then [{ items, tokensPerDayMax, costPerDayMax }, { budgets, serverBudget, currency }]}
  {const tokens = $derived(sum(items.map((item) => item.tokensIn + item.tokensOut)))}
  {const cost = $derived(sum(items.map((item) => item.cost)))}
  {const countedTokens = $derived(tokens - sum(items.map((item) => item.tokensForMemory)))}
  {const countedCost = $derived(cost - sum(items.map((item) => item.costForMemory)))}
  <p>
    Today you have used {plural(tokens, 'token')} in {plural(sum(items.map((item) => item.calls)), 'call')}.
    {#if cost > 0}That cost {money(cost, currency)}.{/if}
    {#if tokensPerDayMax !== null}You have {plural(Math.max(0, tokensPerDayMax - countedTokens), 'token')} left.{/if}
    {#if costPerDayMax !== null}You can still spend {money(Math.max(0, costPerDayMax - countedCost), currency)}.{/if}
    {#if tokensPerDayMax === null && costPerDayMax === null}You have no limit of your own.{/if}
  </p>
  <p class="soft">
    {#each [...budgets, ...(serverBudget ? [{ ...serverBudget, world: '' }] : [])] as budget (budget.world)}
      {const title = $derived(budget.world === '' ? 'This server' : (worlds.named(budget.world)?.title ?? budget.world))}
      {#if budget.calls.left !== null}{`${title} has ${plural(budget.calls.left, 'call')} left for everybody. `}{/if}
      {#if budget.tokens.left !== null}{`${title} has ${plural(budget.tokens.left, 'token')} left for everybody. `}{/if}
    {/each}
    A new day begins at midnight UTC.
  </p>
{:catch error}
  <p class="soft">Can’t be loaded: {describe(error)}</p>
{/await}
