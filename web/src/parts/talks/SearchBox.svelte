<script lang="ts">
  import Search from '@lucide/svelte/icons/search';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';

  /** Enter leads to the search of everything. */
  let { label, value = $bindable() }: { label: string; value: string } = $props();

  const CHARS_MAX = 200;

  function search(event: SubmitEvent): void {
    event.preventDefault();
    if (value.trim() !== '') router.go(to.search(value.trim()), { replace: router.route.view === 'search' });
  }
</script>

<form role="search" aria-label={label} onsubmit={search}>
  <Search size={18} aria-hidden="true" />
  <input class="field" type="search" dir="auto" aria-label={label} placeholder={label} maxlength={CHARS_MAX} autocomplete="off" enterkeyhint="search" bind:value />
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-items: center;
  }
  form > :global(*) {
    grid-area: 1 / 1;
  }
  form > :global(svg) {
    z-index: 1;
    margin-left: var(--s3);
    color: var(--ink-soft);
    pointer-events: none;
  }
  .field {
    padding-left: 2.5rem;
    border-radius: var(--round-full);
  }
</style>
