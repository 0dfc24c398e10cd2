<script lang="ts">
  import { describe } from '../../lib/api/client';
  import { clock } from '../../lib/clock.svelte';
  import { ago, fullTime } from '../../lib/format';
  import type { SignIn } from '../../lib/me.svelte';
  import { endOtherSignIns, endSignIn, signIns } from '../../lib/you/account';
  import ConfirmButton from '../ConfirmButton.svelte';

  let all = $state.raw<readonly SignIn[] | null>(null);
  let failure = $state<string | null>(null);
  const others = $derived(all?.filter(({ current }) => !current) ?? []);

  async function load(): Promise<void> {
    failure = null;
    try {
      all = await signIns();
    } catch (error) {
      failure = describe(error);
    }
  }

  void load();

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
          <ConfirmButton
            aria-label="Sign out {nameOf(one)}"
            question={{ title: `Sign out ${nameOf(one)}?`, text: 'It loses access to your account until it signs in again.', verb: 'Sign out' }}
            drop={() => endSignIn(one).then(load)}>Sign out</ConfirmButton>
        {/if}
      </li>
    {/each}
  </ul>
  {#if others.length > 1}
    <ConfirmButton
      class="button"
      question={{ title: 'Sign out everywhere else?', text: 'Your other browsers and programs lose access to your account until they sign in again.', verb: 'Sign out' }}
      drop={() => endOtherSignIns().then(load)}>Sign out everywhere else</ConfirmButton>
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
