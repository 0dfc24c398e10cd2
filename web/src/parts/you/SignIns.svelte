<script lang="ts">
  import { describe } from '../../lib/api/client';
  import { clock } from '../../lib/clock.svelte';
  import { ago, fullTime } from '../../lib/format';
  import type { SignIn } from '../../lib/me.svelte';
  import { endOtherSignIns, endSignIn, signIns } from '../../lib/you/account';

  let all = $state.raw<readonly SignIn[] | null>(null);
  let failure = $state<string | null>(null);
  const others = $derived(all?.filter(({ current }) => !current) ?? []);

  /** Runs an action, then reloads the list. */
  async function after(end: () => Promise<void>): Promise<void> {
    failure = null;
    try {
      await end();
      all = await signIns();
    } catch (error) {
      failure = describe(error);
    }
  }

  void after(() => Promise.resolve());

  const nameOf = ({ device, kind }: SignIn): string => device ?? (kind === 'browser' ? 'A browser' : 'A program');
</script>

{#if failure}<p class="failure" role="alert">{failure}</p>{/if}
{#if all === null}
  {#if !failure}<p class="soft" role="status">One moment …</p>{/if}
{:else}
  <ul>
    {#each all as one (one.id)}
      <li>
        <span class="what">
          <span>{nameOf(one)}</span>
          <span class="soft">since <time datetime={one.createdAt} title={fullTime(one.createdAt)}>{ago(one.createdAt, clock.now)}</time></span>
        </span>
        {#if one.current}
          <span class="soft">here</span>
        {:else}
          <button type="button" class="button small" aria-label="Sign out {nameOf(one)}" onclick={() => after(() => endSignIn(one))}>Sign out</button>
        {/if}
      </li>
    {/each}
  </ul>
  {#if others.length > 1}
    <button type="button" class="button" onclick={() => after(() => endOtherSignIns())}>Sign out everywhere else</button>
  {/if}
{/if}

<style>
  ul {
    display: grid;
    gap: var(--s2);
    width: 100%;
    max-height: 18rem;
    overflow-y: auto;
  }
  li {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--s3);
    min-height: 2.25rem;
  }
  .what {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--s2);
    min-width: 0;
    overflow-wrap: anywhere;
  }
  .soft {
    font-size: var(--text-s);
  }
</style>
