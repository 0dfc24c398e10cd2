<script lang="ts">
  import { isWatched } from '../lib/front';
  import { heading } from '../lib/heading';
  import { to } from '../lib/route';
  import { setPageTitle } from '../lib/title.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import Notice from '../parts/Notice.svelte';
  import ConversationList from '../parts/past/ConversationList.svelte';

  setPageTitle(() => ['Conversations']);
</script>

{#if worlds.all?.some(isWatched)}
  <div class="page">
    <h1 class="page-title" {@attach heading()}>Conversations of all worlds</h1>
    <ConversationList world={null} />
  </div>
{:else}
  <Notice level={1} title="What is said here is private" text="Each talk belongs to whoever had it. Yours are kept under Talks.">
    <a class="button primary" href={to.talks()}>Your talks</a>
  </Notice>
{/if}

<style>
  h1 {
    padding-bottom: var(--s4);
  }
</style>
