<script lang="ts">
  import type { Snippet } from 'svelte';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Count from './Count.svelte';

  /** Fields that are shown on request. `pointers` are the places that they edit. */
  let { title, pointers, children }: { title: string; pointers: readonly string[]; children: Snippet } = $props();

  const forms = getForms();
  const count = $derived(pointers.flatMap((pointer) => forms.problemsWithin(pointer)).length);
</script>

<details>
  <summary><span>{title} <Count {count} /></span></summary>
  <div class="editor-stack">{@render children()}</div>
</details>

<style>
  details {
    padding-top: var(--s2);
    margin-bottom: calc(-1 * var(--s2));
    border-top: 1px solid var(--line);
  }
  summary {
    padding-block: var(--s1);
    font-weight: 500;
    cursor: pointer;
  }
  span {
    display: inline-flex;
    align-items: center;
    gap: var(--s2);
  }
  div {
    padding-block: var(--s2) var(--s3);
  }
</style>
