<script lang="ts">
  import type { Snippet } from 'svelte';
  import { me } from '../../lib/me.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import Notice from '../Notice.svelte';

  /** `children` are shown once it is known who is signed in, if anybody, and which worlds there are. */
  let { children, level = 1 }: { children: Snippet; level?: 1 | 2 } = $props();

  const RETRY_MS = 3_000;

  const error = $derived(me.error ?? worlds.error);

  $effect(() => {
    if (me.ready) return;
    const timer = setInterval(() => void me.load(), RETRY_MS);
    return () => clearInterval(timer);
  });
</script>

{#if me.ready && worlds.all !== null}
  {@render children()}
{:else if error}
  <Notice {level} urgent title="The server can’t be reached" text={error} action="Try again" onaction={() => Promise.all([me.load(), worlds.load()])} />
{:else}
  <p class="soft waiting" role="status">One moment …</p>
{/if}
