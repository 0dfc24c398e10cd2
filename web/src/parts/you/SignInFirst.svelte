<script lang="ts">
  import type { Snippet } from 'svelte';
  import { me, type Account } from '../../lib/me.svelte';
  import Notice from '../Notice.svelte';
  import SignIn from './SignIn.svelte';

  interface Props {
    title: string;
    lead: string;
    note?: string;
    /** What is shown once somebody is signed in; made anew for whoever signs in next. */
    children: Snippet<[Account]>;
  }
  let { title, lead, note = 'Others in a room see the name that you chose, never your username.', children }: Props = $props();

  const RETRY_MS = 3_000;

  $effect(() => {
    if (me.ready) return;
    const timer = setInterval(() => void me.load(), RETRY_MS);
    return () => clearInterval(timer);
  });
</script>

{#if !me.ready && me.error}
  <Notice level={1} urgent title="The house is closed" text={me.error} action="Try again" onaction={() => me.load()} />
{:else if !me.ready}
  <p class="soft wait" role="status">One moment …</p>
{:else if me.account === null}
  <SignIn {title} {lead} {note} />
{:else}
  {#key me.account.id}{@render children(me.account)}{/key}
{/if}

<style>
  .wait {
    padding: var(--s7) clamp(var(--s3), 2vw, var(--s6));
  }
</style>
