<script lang="ts">
  import Coins from '@lucide/svelte/icons/coins';
  import { describeError } from '../../lib/api/plain';
  import type { Companions, Runaway } from '../../lib/companions/companions.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { ago, count, fullTime, plural } from '../../lib/format';
  import Avatar from './Avatar.svelte';

  let { owned }: { owned: Companions } = $props();

  let busy = $state<string | null>(null);
  let failure = $state<string | null>(null);

  const coins = $derived(owned.moods?.coins ?? 0);
  const hard: Record<string, string> = {
    easy: 'Wants to be asked.',
    normal: 'Wants to be asked nicely.',
    hard: 'Isn’t sure that it wants to be asked.',
  };
  const percent = (odds: number): number => Math.round(odds * 100);

  async function recover(runaway: Runaway): Promise<void> {
    busy = runaway.creatureId;
    failure = null;
    try {
      await owned.recover(runaway);
    } catch (error) {
      failure = describeError(error);
    } finally {
      busy = null;
    }
  }
</script>

<section class="runaways" aria-labelledby="runaways-title">
  <h2 id="runaways-title">Out in the woods</h2>
  <div role="status" class="said">
    {#if owned.outcome}<p class={['speech outcome', { success: owned.outcome.success }]}>{owned.outcome.message}</p>{/if}
  </div>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  {#if owned.runaways.length === 0}
    <p class="soft">Everybody is at home.</p>
  {/if}
  <ul class="gone">
    {#each owned.runaways as runaway (runaway.creatureId)}
      <li>
        <span class="hidden-behind"><Avatar world={owned.world} character={runaway.character} creature={runaway.creatureId} mood="unhappy" size="4.5rem" /></span>
        <div class="words">
          <h3 class="name">{runaway.name}</h3>
          <p class="soft small">
            Ran away <time datetime={runaway.ranAt} title={fullTime(runaway.ranAt)}>{ago(runaway.ranAt, clock.now)}</time>. {hard[runaway.difficulty] ?? ''}
            {#if runaway.attempts > 0}You tried {runaway.attempts === 1 ? 'once' : plural(runaway.attempts, 'time')}.{/if}
          </p>
          <p class="odds">
            <span class="meter" aria-hidden="true"><span style:width="{percent(runaway.odds)}%"></span></span>
            {percent(runaway.odds)} in 100 come back
          </p>
        </div>
        <!-- The second click of a double click would pay the next, higher price. -->
        <button
          type="button"
          class="button primary"
          disabled={busy !== null || coins < runaway.price}
          onclick={({ detail }) => detail <= 1 && recover(runaway)}
        >
          <Coins size={18} aria-hidden="true" />
          {busy === runaway.creatureId ? 'Calling …' : `Call ${runaway.name} for ${plural(runaway.price, 'coin')}`}
        </button>
        {#if coins < runaway.price}<p class="soft small poor">You have {plural(coins, 'coin')}, {count(runaway.price - coins)} too few.</p>{/if}
      </li>
    {/each}
  </ul>
</section>

<style>
  .runaways {
    padding: var(--s4);
  }
  h2 {
    font-size: var(--text-l);
  }
  .said:empty {
    display: none;
  }
  .outcome {
    margin-top: var(--s3);
    padding: var(--s3) var(--s4);
    border-left: 4px solid var(--velvet);
    background: var(--panel-deep);
    font-size: 1.0625rem;
    font-style: italic;
  }
  .outcome.success {
    border-left-color: var(--good);
  }
  .failure {
    margin-top: var(--s3);
  }
  .gone {
    display: grid;
    gap: var(--s3);
    margin-top: var(--s3);
  }
  li {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s3);
    padding: var(--s4);
    list-style: none;
    border-radius: var(--round-m);
    background: linear-gradient(165deg, light-dark(#e3ecd9, #1c3427), light-dark(#d5dfe2, #14243a));
    border: 1px solid var(--line);
  }
  .hidden-behind {
    position: relative;
    align-self: center;
    overflow: hidden;
    border-radius: 50% 50% 8px 8px;
  }
  .hidden-behind::after {
    content: '';
    position: absolute;
    inset: 62% -10% -6%;
    border-radius: 46% 54% 0 0 / 70% 60% 0 0;
    background: light-dark(#5f8a5a, #2f5a3d);
    box-shadow: inset 0 4px 0 light-dark(#76a26f, #3d6e4d);
  }
  .name {
    font-size: var(--text-m);
    font-weight: 600;
  }
  .small {
    font-size: var(--text-s);
  }
  li .small {
    color: light-dark(#3d4c43, #c0cdc4);
  }
  .odds {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s1) var(--s3);
    margin-top: var(--s1);
    font-weight: 500;
    font-size: var(--text-s);
  }
  .meter {
    width: 6rem;
    height: 0.5rem;
    border-radius: var(--round-full);
    background: light-dark(#fff9, #0006);
    border: 1px solid var(--line-strong);
    overflow: hidden;
  }
  .meter > span {
    display: block;
    height: 100%;
    background: var(--brass-bright);
  }
  .button,
  .poor {
    grid-column: 1 / -1;
  }
  .button {
    white-space: normal;
  }
</style>
