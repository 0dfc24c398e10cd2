<script lang="ts">
  import Search from '@lucide/svelte/icons/search';

  interface Props {
    label: string;
    value?: string;
    /** Called with the query on Enter; with `asTyped`, also after a pause in typing. */
    onfind?: (words: string) => void;
    asTyped?: boolean;
    /** The page below the sheet may have a search of its own, which remains the landmark. */
    isInSheet?: boolean;
  }
  let { label, value = $bindable(''), onfind, asTyped = false, isInSheet = false }: Props = $props();

  const TYPING_MS = 300;
  let typing: ReturnType<typeof setTimeout> | undefined;

  function find(event?: SubmitEvent): void {
    event?.preventDefault();
    clearTimeout(typing);
    onfind?.(value.trim());
  }

  function type(): void {
    clearTimeout(typing);
    if (asTyped) typing = setTimeout(() => find(), TYPING_MS);
  }

  $effect(() => () => clearTimeout(typing));
</script>

<form role={isInSheet ? undefined : 'search'} onsubmit={find}>
  <span><Search size={18} aria-hidden="true" /></span>
  <input type="search" class="field" dir="auto" autocomplete="off" autocapitalize="none" aria-label={label} placeholder={label} bind:value oninput={type} />
</form>

<style>
  form {
    position: relative;
    flex: 1 1 16rem;
    max-width: 24rem;
  }
  span {
    display: grid;
    position: absolute;
    left: var(--s3);
    top: 50%;
    translate: 0 -50%;
    color: var(--ink-soft);
    pointer-events: none;
  }
  .field {
    padding-left: 2.5rem;
  }
</style>
